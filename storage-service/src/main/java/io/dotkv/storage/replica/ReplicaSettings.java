package io.dotkv.storage.replica;

import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.feed.Retention;

/**
 * The size limits of a replica.
 *
 * @param keyLimits how large a key may become
 * @param logRetention per partition and actor: so many of the newest events may stay in the log, whatever the budget
 *     is. Default 16,384
 * @param pullBytes about how many bytes of rows a message of a pull has. Writes wait while one is applied. Default 64
 *     KiB
 * @param history which keys have a history, and for how long
 * @param summaryBytes how much memory all replicas of a storage use to know rows without reading them. A row takes 29
 *     bytes and its key. They use up to as much again to walk around the removed elements of collections. Default 256
 *     KiB; a node takes it from its memory plan
 * @param hotRowBytes how much memory all shards of a storage use for decoded rows. Each uses at most 1 MiB. Default 256
 *     KiB; a node takes it from its memory plan
 * @param logBudget how many events the logs of a storage may keep together. A replica that has missed more is brought
 *     up to date by a comparison of all its rows. Default {@value #LOG_BUDGET}
 * @param latchBudget how many latches the replicas of a storage may hold together, and how many stamps of watched keys.
 *     Default {@value #LATCH_BUDGET}; a node takes it from its memory plan
 */
public record ReplicaSettings(
        KeyLimits keyLimits,
        long logRetention,
        int pullBytes,
        Retention history,
        long summaryBytes,
        long hotRowBytes,
        long logBudget,
        long latchBudget) {
    public static final long LOG_BUDGET = 4_194_304;
    public static final long LATCH_BUDGET = 131_072;

    static final int PULL_BYTES = 64 << 10;
    private static final long LEAST_RANGE_BYTES = 4 << 10;
    private static final long SUMMARY_BYTES = 256 << 10;
    private static final long HOT_ROW_BYTES = 256 << 10;

    /** With the usual size of messages. */
    public ReplicaSettings(KeyLimits keyLimits, long logRetention) {
        this(keyLimits, logRetention, PULL_BYTES);
    }

    /** Without history, and with logs that keep only their retention. */
    public ReplicaSettings(KeyLimits keyLimits, long logRetention, int pullBytes) {
        this(keyLimits, logRetention, pullBytes, Retention.NONE, SUMMARY_BYTES, HOT_ROW_BYTES, 0, LATCH_BUDGET);
    }

    public ReplicaSettings {
        if (logRetention < 0) {
            throw new IllegalArgumentException("the log keeps 0 events or more, not " + logRetention);
        }
    }

    /** How many bytes of own rows are compared with a range in one batch. The rows of a message fit twice. */
    long rangeBytes() {
        return Math.max(LEAST_RANGE_BYTES, 2L * pullBytes);
    }

    public ReplicaSettings withKeyLimits(KeyLimits limits) {
        return new ReplicaSettings(
                limits, logRetention, pullBytes, history, summaryBytes, hotRowBytes, logBudget, latchBudget);
    }

    public ReplicaSettings with(Retention other) {
        return new ReplicaSettings(
                keyLimits, logRetention, pullBytes, other, summaryBytes, hotRowBytes, logBudget, latchBudget);
    }

    public ReplicaSettings withSummaryBytes(long bytes) {
        return new ReplicaSettings(
                keyLimits, logRetention, pullBytes, history, bytes, hotRowBytes, logBudget, latchBudget);
    }

    public ReplicaSettings withHotRowBytes(long bytes) {
        return new ReplicaSettings(
                keyLimits, logRetention, pullBytes, history, summaryBytes, bytes, logBudget, latchBudget);
    }

    public ReplicaSettings withLogBudget(long events) {
        return new ReplicaSettings(
                keyLimits, logRetention, pullBytes, history, summaryBytes, hotRowBytes, events, latchBudget);
    }

    public ReplicaSettings withLatchBudget(long latches) {
        return new ReplicaSettings(
                keyLimits, logRetention, pullBytes, history, summaryBytes, hotRowBytes, logBudget, latches);
    }
}
