package io.dotkv.storage.api;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.rules.RuleState;
import java.util.List;

/**
 * The assignment of a storage: the cluster and node that it belongs to, its partitions, and its boot.
 *
 * @param clusterId the cluster, 32 hexadecimal digits
 * @param node the name of the node it works for
 * @param nodeNumber the number of that node in dots
 * @param boot the boot that was agreed on for this process; 0 while there is none: then it coordinates nothing
 * @param formerLife the life of the storage process that had the node's boot before, as far as is known, 0 for none: a
 *     disk that does not know it is empty or a copy, and lacks what was written since
 * @param placement the placement number
 * @param partitions the number of partitions of the cluster
 * @param held the partitions of which this storage has a replica
 * @param handedOver released partitions of which the replicas that are left have everything: their data is deleted
 * @param retirements what was agreed on about retired actors
 * @param format the lowest format of the members; unknown if one of them has announced none
 * @param isRecorded false for a boot that the keepers of the node have given, until the cluster register has it: then
 *     the storage coordinates writes, but takes no part in strict keys
 * @param rules how the databases are partitioned
 */
public record Assignment(
        String clusterId,
        NodeId node,
        int nodeNumber,
        int boot,
        long formerLife,
        long placement,
        int partitions,
        List<HeldPartition> held,
        List<ReleasedPartition> handedOver,
        Retirements retirements,
        int format,
        boolean isRecorded,
        RuleState rules) {
    public Assignment {
        held = List.copyOf(held);
        handedOver = List.copyOf(handedOver);
    }

    /** With a boot from the register or none, and partitioned by key. */
    public Assignment(
            String clusterId,
            NodeId node,
            int nodeNumber,
            int boot,
            long formerLife,
            long placement,
            int partitions,
            List<HeldPartition> held,
            List<ReleasedPartition> handedOver,
            Retirements retirements,
            int format) {
        this(
                clusterId,
                node,
                nodeNumber,
                boot,
                formerLife,
                placement,
                partitions,
                held,
                handedOver,
                retirements,
                format,
                true,
                RuleState.NONE);
    }

    /** In a cluster whose format is not known. */
    public Assignment(
            String clusterId,
            NodeId node,
            int nodeNumber,
            int boot,
            long formerLife,
            long placement,
            int partitions,
            List<HeldPartition> held,
            List<ReleasedPartition> handedOver,
            Retirements retirements) {
        this(
                clusterId,
                node,
                nodeNumber,
                boot,
                formerLife,
                placement,
                partitions,
                held,
                handedOver,
                retirements,
                Feature.UNKNOWN_FORMAT);
    }

    /** Whether any other node has a copy of a partition. */
    public boolean hasDonors() {
        return held.stream().anyMatch(partition -> partition.donors().needed() > 0);
    }

    public Partitioning partitioning() {
        return new Partitioning(partitions, rules.current());
    }

    public Assignment with(RuleState others) {
        return new Assignment(
                clusterId,
                node,
                nodeNumber,
                boot,
                formerLife,
                placement,
                partitions,
                held,
                handedOver,
                retirements,
                format,
                isRecorded,
                others);
    }
}
