package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;
import java.util.Optional;

/**
 * Where commands run if all partitions have the same replicas. One of these replicas, the <i>home</i>, then comes first
 * for all keys. It is only an order: nodes pass over a home that is unreachable or silent. Any thread.
 */
public interface CommandHome {

    /** The member at which this node has commands of a level run now. Empty if they have no home, or none responds. */
    Optional<NodeId> current(Consistency level);

    /** Whether the storage of a member is reachable from this node, and is not silent. */
    boolean responds(NodeId member);

    /**
     * Counts a script or transaction of a client of this node, wherever it runs. The home moves to a node that receives
     * far more of them and of single commands than any other.
     */
    void countProgram();
}
