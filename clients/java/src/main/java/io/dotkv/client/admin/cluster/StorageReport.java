package io.dotkv.client.admin.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * What the storage of a node says of itself. Counts begin at the start of its process.
 *
 * @param version the version of the program; empty if it does not tell
 * @param format the number of the formats that it writes. It tells releases apart, also those of the same version.
 * @param settings the options that should be equal on all nodes, by their names on the command line
 * @param boot the number of this start. It is 0 until the cluster has agreed on it; the node coordinates no writes
 *     then.
 * @param engine the name of the storage engine
 * @param durability {@code sync} or {@code periodic}
 * @param contents what it holds
 * @param siblings how often keys got concurrent values
 * @param damage the damage that it has found
 * @param load its load; empty if it does not tell
 * @param memory how its process divides its memory; empty if it does not tell
 */
public record StorageReport(
        String version,
        int format,
        SortedMap<String, String> settings,
        int boot,
        String engine,
        String durability,
        Contents contents,
        Siblings siblings,
        Damage damage,
        Optional<Load> load,
        Optional<Memory> memory) {
    /**
     * What a storage holds.
     *
     * @param partitions how many partitions
     * @param partitionsNotVoting how many of them catch up, and count in no quorum yet
     * @param keys about how many keys
     * @param diskBytes the size of its files
     * @param hints how many writes it keeps for replicas on other nodes, by the numbers of these nodes
     * @param hintBytes the size of these writes
     */
    public record Contents(
            int partitions,
            int partitionsNotVoting,
            long keys,
            long diskBytes,
            Map<Integer, Long> hints,
            long hintBytes) {}

    /**
     * Concurrent values at a storage.
     *
     * @param conflicts how often a key with at most one value got siblings
     * @param most the most values that a key had at once; 0 if none had siblings
     * @param refusedPuts how many puts were refused at the limit of siblings
     */
    public record Siblings(long conflicts, int most, long refusedPuts) {}

    /**
     * Damage at a storage.
     *
     * @param damagedRows how many damaged rows wait for the data of other replicas
     * @param repairedRows how many were replaced
     * @param hasUnreadableFiles whether a part of the files is unreadable. The next start rebuilds them.
     * @param possibleLoss an explanation if acknowledged writes may be missing on all nodes; otherwise empty
     */
    public record Damage(long damagedRows, long repairedRows, boolean hasUnreadableFiles, String possibleLoss) {}

    /**
     * The load of a storage.
     *
     * @param requests how many reads and writes it has taken part in
     * @param queued how many wait for a thread now
     * @param freeBytes the free space on its disk; empty if it uses none
     * @param transfers what was copied for new replicas; empty if it does not tell
     * @param room how full it is, if its engine keeps all keys in memory
     */
    public record Load(
            long requests, int queued, OptionalLong freeBytes, Optional<Transfers> transfers, Optional<Room> room) {}

    /**
     * What a storage has copied for replicas that are new or have lost data.
     *
     * @param bytesIn the keys and values that it received
     * @param partitionsIn how many of its replicas became complete
     * @param bytesOut the keys and values that it sent
     * @param partitionsOut how often it sent a whole partition
     */
    public record Transfers(long bytesIn, long partitionsIn, long bytesOut, long partitionsOut) {}

    /**
     * The memory for data.
     *
     * @param usedBytes what data and indexes take
     * @param capacityBytes the use from which on writes that add data are refused
     * @param reserveBytes what replication and writes in flight can take beyond that
     */
    public record Room(long usedBytes, long capacityBytes, long reserveBytes) {
        /** Whether writes that add data are refused. */
        public boolean isFull() {
            return usedBytes >= capacityBytes;
        }
    }

    /**
     * How a process divides its memory. The rest is for code, threads and a reserve.
     *
     * @param limitBytes all of it
     * @param heapBytes the Java heap
     * @param blockCacheBytes the cache of the engine
     * @param memtableBytes writes that are not in a file yet
     * @param networkBytes incoming and unsent messages
     */
    public record Memory(
            long limitBytes, long heapBytes, long blockCacheBytes, long memtableBytes, long networkBytes) {}
}
