package io.dotkv.replication.strict;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.Failure;
import io.dotkv.replication.paxos.Result;
import io.dotkv.storage.strict.Group;
import io.dotkv.storage.strict.KeySpace;
import io.dotkv.storage.strict.Receipt;
import io.dotkv.storage.strict.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Unique numbers from 1 on. Each sequence is a strict counter, of which a node can cache a block. Any thread. */
public final class Sequences {
    private static final int MOST_BLOCKS = 10_000;

    private final StrictKeys keys;
    private final LinkedHashMap<Bytes, Block> blocks = new LinkedHashMap<>();

    /** Consecutive numbers, both ends included. */
    public record Block(long first, long last) {}

    public Sequences(StrictKeys keys) {
        this.keys = keys;
    }

    /**
     * So many consecutive numbers that nobody else gets.
     *
     * @param cache how many numbers to reserve at once. With 0 the numbers are above all that were returned before
     * @param after cached numbers are only used if they are above this one
     */
    public CompletionStage<Result<Block>> next(Bytes name, int count, int cache, long after, long deadlineNanos) {
        Optional<Block> cached = cache == 0 ? Optional.empty() : take(name, count, after);
        if (cached.isPresent()) {
            return Result.done(cached.get());
        }
        int reserved = Math.max(count, cache);
        Transaction reserve =
                Transaction.of(new Transaction.Increment(Bytes.EMPTY, reserved, 1, Long.MAX_VALUE - 1, 0));
        return Result.then(keys.write(KeySpace.SEQUENCES.row(name), reserve, deadlineNanos), chosen -> {
            Receipt receipt = chosen.receipt().orElseThrow();
            long first = receipt.isApplied() ? receipt.numbers().getFirst() - reserved + 1 : 0;
            if (first <= after) {
                return Result.refused(new Failure(
                        Failure.Reason.CHANGE_IMPOSSIBLE,
                        receipt.isApplied()
                                ? "The sequence has never returned " + after
                                        + ". Pass a number of this sequence as after."
                                : "The sequence has no numbers left."));
            }
            keep(name, new Block(first + count, first + reserved - 1));
            return Result.done(new Block(first, first + count - 1));
        });
    }

    /** The number in the group of a sequence; 0 if there is none. */
    public static long numberIn(Group group) {
        return group.entry(Bytes.EMPTY)
                .map(entry -> Longs.tryParse(new String(entry.value().array(), StandardCharsets.US_ASCII)))
                .orElse(0L);
    }

    private synchronized Optional<Block> take(Bytes name, int count, long after) {
        Block block = blocks.get(name);
        if (block == null || block.first <= after || block.last - block.first + 1 < count) {
            return Optional.empty();
        }
        blocks.putLast(name, new Block(block.first + count, block.last));
        return Optional.of(new Block(block.first, block.first + count - 1));
    }

    private synchronized void keep(Bytes name, Block block) {
        if (block.first <= block.last) {
            blocks.merge(name, block, (one, other) -> one.first > other.first ? one : other);
        }
        if (blocks.size() > MOST_BLOCKS) {
            blocks.pollFirstEntry();
        }
    }
}
