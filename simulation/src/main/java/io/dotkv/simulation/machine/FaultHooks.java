package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Replication;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Engine;

/**
 * Hooks between the parts of each node of a run, for tests that plant faults. Nothing, but in tests that plant a fault
 * there to see that it is found.
 */
public interface FaultHooks {
    /** Nodes as they are. */
    FaultHooks NONE = new FaultHooks() {};

    default Scheduler scheduler(NodeId node, Scheduler scheduler) {
        return scheduler;
    }

    default Engine engine(NodeId node, Engine engine) {
        return engine;
    }

    /** The engine that gets the checkpoints, in a run on real files. */
    default Engine behindJournal(NodeId node, Engine engine) {
        return engine;
    }

    /** An engine is about to open these files. */
    default void beforeStart(NodeId node, Disk files) {}

    default Storage storage(NodeId node, Storage storage) {
        return storage;
    }

    /**
     * The client with which a node calls the storage of another node, or its own.
     *
     * @param caller the node that calls
     */
    default Storage client(NodeId caller, NodeId node, Storage storage) {
        return storage;
    }

    /** Whom a node names in its calls to another, and takes answers from. */
    default NodeIdentity meant(NodeIdentity meant) {
        return meant;
    }

    default Cluster cluster(NodeId node, Cluster cluster) {
        return cluster;
    }

    default ClusterTransport transport(NodeId node, ClusterTransport transport) {
        return transport;
    }

    default Replication replication(NodeId node, Replication replication) {
        return replication;
    }
}
