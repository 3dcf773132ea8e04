package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the coordination of commands asks about the replicas. The answers may change from one event to the next. */
interface CommandTargets {

    PartitionId partitionOf(Key key);

    /**
     * The first reachable replica that passes the test, in the order that all nodes share; null if there is none.
     * Replicas that have stopped answering heartbeats come last.
     */
    @Nullable
    NodeId preferred(PartitionId partition, Predicate<NodeId> test);

    /** Null if enough replicas can be reached for the level of the command, and otherwise the failure to report. */
    @Nullable
    Failure tooFew(PartitionId partition, KeyRequest command);

    /** Whether a command that finds too few replicas waits a moment for more. */
    boolean awaitsReplicas();

    /** Whether a replica may lack acknowledged writes. */
    boolean mayLag(PartitionId partition, NodeId node);

    /** Whether this replica may store commands without write ids. Nobody may retry a command stored that way. */
    boolean runsWithoutWriteIds(NodeId node);

    /** Whether a replica is the storage of this node. */
    boolean isOwn(NodeId node);

    /** Whether the commands need only see the writes of their own region. */
    boolean isLocal();

    /** Whether a replica answers heartbeats, and has not recently failed to run an atomic program to its end. */
    boolean takesPrograms(NodeId node);

    /** Whether all partitions have the same replicas, which can take the changes of several keys in one call. */
    boolean hasHome();

    /** Whether the cluster has one node, so that a change is sent nowhere. */
    boolean isSingleNode();
}
