package io.dotkv.transfer.redis;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import io.dotkv.client.data.Bytes;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The keys whose copy the cluster has not confirmed. A copy replaces its key, so a further pass can copy them again,
 * whatever has become of the first writes. This class decides when such passes no longer help. Any thread.
 */
final class UnfinishedKeys {

    /** The time before a further pass, in which the writes that were given up arrive or end. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final int MOST_BYTES = 16 << 20;
    private static final int BYTES_OF_ENTRY = 64;
    private static final int LEAST_IDLE_PASSES = 3;

    private final Duration patience;
    private final LongSupplier nanoTime;
    private SetMultimap<Integer, Bytes> keys = none();
    private long bytes;
    private long writtenNanos;

    /** The fewest keys that a pass has left, when it has done so, and how many passes have followed. */
    private int fewest = Integer.MAX_VALUE;

    private long fewestNanos;
    private int idlePasses;

    UnfinishedKeys(Duration patience, LongSupplier nanoTime) {
        this.patience = patience;
        this.nanoTime = nanoTime;
        this.writtenNanos = nanoTime.getAsLong();
    }

    private static SetMultimap<Integer, Bytes> none() {
        return MultimapBuilder.treeKeys().linkedHashSetValues().build();
    }

    long nowNanos() {
        return nanoTime.getAsLong();
    }

    /** The cluster has confirmed a write. */
    synchronized void written() {
        writtenNanos = nowNanos();
    }

    /**
     * Notes a key for the next pass.
     *
     * @param beganNanos when its copy began
     * @return false if the import is to stop, since no write at all was confirmed in time or too many keys wait
     */
    synchronized boolean add(int database, Bytes name, long beganNanos) {
        bytes += keys.put(database, name) ? name.size() + BYTES_OF_ENTRY : 0;
        return bytes <= MOST_BYTES && (hasTimeSince(beganNanos) || hasTimeSince(writtenNanos));
    }

    private boolean hasTimeSince(long nanos) {
        return PAUSE.plusNanos(nowNanos() - nanos).compareTo(patience) < 0;
    }

    /** Ends a pass, and returns the keys that it has left. */
    synchronized SetMultimap<Integer, Bytes> take() {
        SetMultimap<Integer, Bytes> taken = keys;
        keys = none();
        bytes = 0;
        idlePasses++;
        if (taken.size() < fewest) {
            fewest = taken.size();
            fewestNanos = nowNanos();
            idlePasses = 0;
        }
        return taken;
    }

    /** Whether the passes have finished no key for too long. One pass can take longer than the patience by itself. */
    synchronized boolean isStuck() {
        return idlePasses >= LEAST_IDLE_PASSES && !hasTimeSince(fewestNanos);
    }
}
