package io.dotkv.storage.replica;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the commands of a home from seeing two attempts of one write. Suppose that a former home has run an
 * {@code INCR} without an answer, and this home has run it again. When the first attempt arrives, the counter is one
 * too high until that attempt is cancelled. A number that was given out meanwhile would be given out again.
 *
 * <p>One thread, the shard's.
 */
public final class RetriedCommands {

    private static final int MAX_KEYS = 64;

    /** A read repair brings an attempt without its write id. The next pull brings the id, usually within this time. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RowWriter rows;
    private final PeerProgress peers;
    private final DuplicateWrites duplicates;

    /** The keys of the latest retries, each with the events that its commands do not wait for. */
    private final LinkedHashMap<Key, Retried> retried = new LinkedHashMap<>();

    private volatile Set<Key> retriedKeys = Set.of();

    private record Retried(DotSet known, OptionalLong waitsSinceNanos) {}

    RetriedCommands(RowWriter rows, HistoryWriter history, PeerProgress peers) {
        this.peers = peers;
        this.rows = rows;
        this.duplicates = new DuplicateWrites(rows, history);
    }

    /** Notes that a command runs here although another replica may have run it. */
    public void retry(Key key) {
        retried.putLast(key, new Retried(rows.clock(), OptionalLong.empty()));
        if (retried.size() > MAX_KEYS) {
            retried.pollFirstEntry();
        }
        retriedKeys = ImmutableSet.copyOf(retried.sequencedKeySet());
    }

    /** Whether a read of the key has to {@link #settle} it first. Any thread. */
    public boolean wasRetried(Key key) {
        return retriedKeys.contains(key);
    }

    /**
     * Refuses to repeat an increment whose first attempt may count here unnoticed. A share has the sum of all earlier
     * increments of its actor, also of those whose deltas and write ids have not arrived. The head of a large
     * collection stands for the shares in its element rows.
     */
    public void requireNoHiddenIncrement(Row row, Actor own) {
        DotSet whole = rows.clock().base();
        for (Leaf leaf : row.leaves()) {
            if ((Cancels.isShare(leaf) || LargeCollections.headOf(leaf) != null)
                    && !leaf.dot().actor().equals(own)
                    && isNear(leaf.dot().actor())
                    && !whole.contains(leaf.dot())) {
                throw new NotServedException(
                        Refusal.Reason.CONDITION_FAILED,
                        Refusal.Cause.ALREADY_APPLIED,
                        "an earlier attempt may count already");
            }
        }
    }

    /**
     * Stages the removal or cancelling of the surplus attempts on a key, before a command sees it.
     *
     * @throws NotServedException while the key has a new leaf that may be such an attempt
     */
    public void settle(Key key, Actor own, Clock clock) {
        try {
            Retried retry = retried.isEmpty() ? null : retried.get(key);
            if (retry != null) {
                awaitWriteIds(key, retry, clock.monotonicNanos());
            }
            if (rows.writes().hasNewAttempt(key) && Holders.mayRewrite(rows.holds(), key)) {
                duplicates.settle(
                        own, clock.wallMillis(), key, rows.writes().unsettled().getOrDefault(key, List.of()));
            }
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
    }

    private void awaitWriteIds(Key key, Retried retry, long nowNanos) throws DamagedRowException {
        DotSet unnamed = rows.writeIds().unknown().minus(retry.known);
        long sinceNanos = retry.waitsSinceNanos.orElse(nowNanos);
        if (!unnamed.isEmpty()
                && Iterables.any(rows.row(key).dots().intersect(unnamed).actors(), this::isNear)
                && nowNanos - sinceNanos < WAIT_NANOS) {
            retried.put(key, new Retried(retry.known, OptionalLong.of(sinceNanos)));
            throw new NotServedException(Refusal.Reason.OVERLOADED, "the key may have two attempts of one write");
        } else if (retry.waitsSinceNanos.isPresent()) {
            retry(key);
        }
    }

    /** A former home is in this region. The writes of other regions can lack their ids all the time. */
    private boolean isNear(Actor actor) {
        return !peers.isFar(actor.node());
    }
}
