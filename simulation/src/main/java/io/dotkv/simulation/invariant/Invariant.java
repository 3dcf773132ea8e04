package io.dotkv.simulation.invariant;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.simulation.history.AnsweredRequest;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.ReceivedAttempt;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.List;

/** A property that must be true in every run. It is told of all that can be seen and says when it does not hold. */
public interface Invariant {
    /** What must hold, as a sentence. */
    String sentence();

    /** A replica has given a dot to a mutation. */
    default void issued(IssuedDot issue, Verdict verdict) {}

    /** A node begins to coordinate an attempt of a write. */
    default void received(ReceivedAttempt attempt) {}

    /**
     * The node has answered that the attempt is applied, or is not. The answer may never reach the client.
     *
     * @param confirmedBy the quorums that have the write now, named as in {@link ReceivedAttempt#asks}
     */
    default void decided(ReceivedAttempt attempt, List<String> confirmedBy) {}

    /** A client has learnt how its write ended, or has given it up. */
    default void wrote(ClientWrite write, Verdict verdict) {}

    /** A client has got an answer to a read of a key. */
    default void read(ClientRead read, Verdict verdict) {}

    /** A node sees the cluster so. */
    default void viewed(SimulatedNode node, ClusterView view, Verdict verdict) {}

    /** The storage of a process issues dots as this actor from now on. */
    default void assumed(NodeProcess process, Actor actor, Verdict verdict) {}

    /** A replica of this partition was opened, or has finished a pull. */
    default void mayVote(PartitionId partition, Verdict verdict) {}

    /** It was acknowledged that a node has left for good or was removed. */
    default void departed(Cluster.Departed departed, Verdict verdict) {}

    /** A node has answered a request, in a run in which nothing fails but the links between regions. */
    default void answeredInCalm(AnsweredRequest request, Verdict verdict) {}

    /** A node reports this lag, at this true time. */
    default void reported(SimulatedNode node, RegionLag lag, long nowNanos, Verdict verdict) {}

    /** A node has not answered a request in time. */
    default void late(String request, Verdict verdict) {}

    /** Faults have ended and the cluster has come to rest: from now on nothing is to change. */
    default void quiet() {}

    /** The cluster was at rest for a while, or has not come to rest in a long time. */
    default void rested(FinalState rest, Verdict verdict) {}

    /** Where it says that it does not hold. */
    interface Verdict {
        void violated(String how);
    }
}
