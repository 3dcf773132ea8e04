package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Room;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * A description of a storage and its contents, for operators. Names are empty and numbers 0 before it was told who it
 * is.
 *
 * @param engine the name of its engine
 * @param durability {@code sync} or {@code periodic}
 * @param lackingVotes the vote of each partition that lacks the full one; empty from a node that tells only their
 *     number
 * @param peers how far other replicas are behind this storage
 * @param siblings what happened with siblings here since the start
 * @param hints what is kept for replicas on other nodes
 * @param load how busy and how full it is
 */
public record StorageDescription(
        String clusterId,
        String node,
        int nodeNumber,
        int boot,
        String engine,
        String durability,
        long placement,
        int partitions,
        int partitionsNotVoting,
        SortedMap<PartitionId, Vote> lackingVotes,
        long keysEstimate,
        long diskBytes,
        long logRecordsEstimate,
        List<PeerLag> peers,
        Siblings siblings,
        Hints hints,
        Load load,
        Health health) {
    public StorageDescription {
        peers = List.copyOf(peers);
    }

    /**
     * Writes that are kept for replicas on other nodes.
     *
     * @param kept how many there are, by the number of the node that they are for
     */
    public record Hints(SortedMap<Integer, Long> kept, long bytes) {}

    /**
     * How busy and how full it is.
     *
     * @param requests how many reads and writes came since the start
     * @param queued how many wait for a thread now
     * @param freeBytes what is free on its disk; {@link Long#MAX_VALUE} when it uses none
     */
    public record Load(long requests, int queued, long freeBytes, Transfers transfers, Room room) {}

    /**
     * What was copied for replicas without a vote since the start. Bytes are those of keys and values.
     *
     * @param partitionsIn how many replicas of this storage got their vote
     * @param partitionsOut how many times all rows of a partition were sent
     */
    public record Transfers(long bytesIn, long partitionsIn, long bytesOut, long partitionsOut) {}

    /**
     * What happened with siblings.
     *
     * @param conflicts how often a key that had one value at most got siblings
     * @param most the most values that a key had
     * @param refused how many puts were refused since a key had as many values as it may have
     * @param far the conflicts between regions, by the number of the database
     */
    public record Siblings(long conflicts, int most, long refused, SortedMap<Integer, FarConflicts> far) {

        public Siblings(long conflicts, int most, long refused) {
            this(conflicts, most, refused, Collections.emptySortedMap());
        }
    }

    /**
     * What this region and another one have written concurrently.
     *
     * @param values how many strings and fields of hashes got different values, of which commands show only one
     * @param hashes how often several fields of one hash were written by both
     */
    public record FarConflicts(long values, long hashes) {}

    /**
     * Damage that was found in this life of the storage.
     *
     * @param rowsDamaged rows that are damaged now, as far as is known, and wait for those of other replicas
     * @param rowsFoundDamaged how many were found
     * @param rowsMended how many were replaced
     * @param isRebuiltAtStart whether a part of the files cannot be read, so that they are rebuilt at the next start
     * @param possibleLoss why acknowledged writes may be missing here that no other node has either, as a sentence;
     *     empty when there is no reason to think so
     */
    public record Health(
            long rowsDamaged, long rowsFoundDamaged, long rowsMended, boolean isRebuiltAtStart, String possibleLoss) {}
}
