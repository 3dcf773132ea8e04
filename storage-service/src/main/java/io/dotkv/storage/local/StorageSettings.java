package io.dotkv.storage.local;

import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.shard.ShardSettings;
import java.time.Duration;

/**
 * The settings of a storage.
 *
 * @param threads how many write and read
 * @param shards how each of those that write works, and with that when a write counts as durable
 * @param replicas how large keys and logs may become
 * @param periodicSync when batches are not synced one by one: how often the log is synced, and so how much a loss of
 *     power may cost. Default 1 s
 * @param maxHintBytes how many bytes of writes are kept for replicas on other nodes. Default 1 GiB
 * @param uncommittedBytes for the own programs and batches, and as much for the held batches of other homes
 */
public record StorageSettings(
        Threads threads,
        ShardSettings shards,
        ReplicaSettings replicas,
        Duration periodicSync,
        long maxHintBytes,
        long uncommittedBytes) {
    public StorageSettings {
        if (!periodicSync.isPositive()) {
            throw new IllegalArgumentException("the log is synced again after more than 0 seconds");
        }
    }

    public StorageSettings(
            Threads threads, ShardSettings shards, ReplicaSettings replicas, Duration periodicSync, long maxHintBytes) {
        this(threads, shards, replicas, periodicSync, maxHintBytes, 64L << 20);
    }

    /** When a write counts as durable. */
    public enum Durability {
        /** When it is synced to the disk; it survives a loss of power. */
        SYNC,
        /**
         * When the operating system has it; it survives the end of the process, and a loss of power only after the next
         * sync.
         */
        PERIODIC
    }

    /**
     * How many threads there are.
     *
     * @param shards that write; each owns a share of the partitions. Default 1 for every two processors
     * @param readers that read what is not in memory. Default 4
     */
    public record Threads(int shards, int readers) {
        public Threads {
            if (shards < 1 || readers < 1) {
                throw new IllegalArgumentException("a storage has at least one thread that writes and one that reads");
            }
        }
    }

    /** The defaults for a machine with so many processors. */
    public static StorageSettings defaults(Durability durability, int processors) {
        return new StorageSettings(
                new Threads(Math.max(1, processors / 2), 4),
                new ShardSettings(durability == Durability.SYNC, 8192, 64L << 20, Duration.ofMinutes(1)),
                new ReplicaSettings(KeyLimits.DEFAULT, 16_384).withLogBudget(ReplicaSettings.LOG_BUDGET),
                Duration.ofSeconds(1),
                1L << 30);
    }

    public Durability durability() {
        return shards.sync() ? Durability.SYNC : Durability.PERIODIC;
    }

    public StorageSettings with(Threads other) {
        return new StorageSettings(other, shards, replicas, periodicSync, maxHintBytes, uncommittedBytes);
    }

    public StorageSettings with(ShardSettings other) {
        return new StorageSettings(threads, other, replicas, periodicSync, maxHintBytes, uncommittedBytes);
    }

    public StorageSettings with(ReplicaSettings other) {
        return new StorageSettings(threads, shards, other, periodicSync, maxHintBytes, uncommittedBytes);
    }

    public StorageSettings withUncommittedBytes(long bytes) {
        return new StorageSettings(threads, shards, replicas, periodicSync, maxHintBytes, bytes);
    }

    public StorageSettings withPeriodicSync(Duration interval) {
        return new StorageSettings(threads, shards, replicas, interval, maxHintBytes, uncommittedBytes);
    }
}
