package io.dotkv.replication.strict;

import io.dotkv.replication.api.StrictOperation.Block;
import java.util.Optional;

/** The numbers of one sequence that a node has reserved and not yet returned. One thread at a time. */
final class SequenceCache {
    private long first = 1;
    private long last;

    /** How many were taken since the last reservation. */
    private long taken;

    /** So many consecutive numbers above {@code after}, if it has them. */
    Optional<Block> take(int count, long after) {
        if (first <= after || last - first + 1 < count) {
            return Optional.empty();
        }
        first += count;
        taken += count;
        return Optional.of(new Block(first - count, first - 1));
    }

    /**
     * How many numbers to reserve for a request that it cannot serve. If the client has been at another node since, the
     * rest of the block is lost. That will probably happen again, so the next block has twice what was used.
     */
    long wanted(int count, int cache, long after) {
        return first <= last && first <= after ? Math.min(cache, 2 * Math.max(taken, count)) : cache;
    }

    /** Adds a new block. The rest of the former one stays only if the new one continues it. */
    void add(Block block) {
        first = block.first() == last + 1 ? first : block.first();
        last = block.last();
        taken = 0;
    }
}
