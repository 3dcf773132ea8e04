package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.AnsweredRequest;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.DepartedNodes;
import io.dotkv.simulation.history.Trace;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.local.StorageSettings;
import java.util.List;
import java.util.function.Consumer;

/** The shared objects of the machines of a simulation, and their listeners. */
public interface SimulationContext {
    long MILLI = 1_000_000;
    long SECOND = 1_000_000_000;

    /**
     * Of how many nodes the cluster is formed, and how each is configured.
     *
     * @param counts the replicas in each region; empty without regions
     */
    record ClusterProfile(
            int nodes,
            int partitions,
            int replicas,
            RegionReplicas counts,
            StorageSettings storage,
            ReplicationSettings replication) {}

    SimulatedTime time();

    NodeNetwork network();

    Trace trace();

    FaultHooks fittings();

    ClusterProfile profile();

    /** How the databases are partitioned when the cluster forms. */
    default PartitionRules firstRules() {
        return PartitionRules.BY_KEY;
    }

    /** What a node is to hold of the data. */
    MemberRole roleOf(NodeId node);

    /** The addresses through which nodes find each other. */
    List<String> seeds();

    /** The name of the machine of a node, in traces and in its first address. */
    default String hostNameOf(NodeId node) {
        return node.name();
    }

    /** The nodes that have left or were removed, as far as any node knows. */
    DepartedNodes departures();

    /** Starts a node again after a while, as a supervisor does when its process has ended. */
    void restartLater(SimulatedNode node);

    /** A node has shown its clients another view of the cluster. */
    void viewed(SimulatedNode node, ClusterView view);

    /** A process issues dots as this actor from now on. */
    void assumed(NodeProcess process, Actor actor);

    /** A replica of this partition was opened, or has finished a pull. */
    void mayVote(PartitionId partition);

    /** A replica has given a write its dots. */
    void issued(SimulatedNode node, Requests.Mutate request, StampedWrite write);

    /** Where storages record what they are asked to run, and which names they store. */
    Attempts attempts();

    /** A node begins to coordinate an attempt of a write. Returns who is to be told of its result. */
    default Consumer<Result<AppliedWrite>> received(SimulatedNode node, Operation.Write write) {
        return _ -> {};
    }

    /** A node has answered a request of a client. */
    default void answered(AnsweredRequest request) {}

    /** A request has not ended by its deadline. */
    void late(String request);

    /** Real code has failed in a way that no fault explains. */
    void defect(String how);
}
