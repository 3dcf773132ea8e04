package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.Partitioning;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Where commands run if all partitions have the same replicas. One of these replicas, the <i>home</i>, then comes first
 * for all keys.  Any thread.
 */
public interface CommandHome {

    /**
     * How often this node has found that a partition has another home.
     *
     * @param handovers the changes in which the former home has taken part
     * @param takeovers the changes after a fault
     * @param takeoverNanos the sum of the times for which this node has waited for those
     */
    record Changes(long handovers, long takeovers, long takeoverNanos) {}

    /** The member at which this node has commands of a level run now. Empty if they have no home, or none responds. */
    Optional<NodeId> current(Consistency level);

    /**
     * Whether these keys of a database have one home and the same replicas, in the region that runs its commands.
     * Without keys, the answer is whether that holds for all keys.
     */
    boolean exists(Consistency level, int database, List<Bytes> keys);

    /** Works like {@link #exists}, for stored keys of any databases that have the same region as this one. */
    boolean existsForStored(Consistency level, int database, List<Key> keys);

    /**
     * Whether all partitions of a database prefer one home, and still have different ones. While that is so, each call
     * also makes this node go on with the handover.
     */
    boolean awaitsHandover(Consistency level, int database);

    /** Whether the commands of two databases run in the same region, and neither is changing its region. */
    boolean shareRegion(int first, int second);

    /** The version of the layout, which decides the order in which programs acquire their latches. */
    long layoutVersion();

    /** Empty until this node is in a cluster. */
    Optional<Partitioning> partitioning();

    /** The member that should run a script or transaction with these keys. Empty if none is better than this one. */
    Optional<NodeId> hostOf(Consistency level, int database, List<Bytes> keys);

    /** A ticket for a program that is sent to its {@linkplain #hostOf host}. Empty if it cannot have a receipt. */
    Optional<IssuedTicket> ticketFor(Consistency level, int database, List<Bytes> keys);

    /**
     * The hash slots of a database all of whose keys have this node as their home. While this is called at least once a
     * second, the node follows the homes of its partitions even without commands.
     */
    BitSet ownSlots(Consistency level, int database);

    /** Whether the storage of a member is reachable from this node, and is not silent. */
    boolean responds(NodeId member);

    /**
     * Counts a script or transaction of a client of this node, wherever it runs. The home moves to a node that receives
     * far more of them and of single commands than any other.
     */
    void countProgram();
}
