package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator of Redis commands needs to know about the replicas, for commands at one consistency level. The
 * answers may change while a command is under way, for example when a replica becomes unreachable.
 */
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

    /**
     * Whether this replica may store the changes of commands without write ids. That is so if commands have a home, and
     * the replica is in the coordinator's own process: the two fail together, so no coordinator is left to retry.
     * Nobody may retry a command stored that way, because no replica would recognize the retry.
     */
    boolean runsWithoutWriteIds(NodeId node);

    /** Whether a replica is the storage of this node. */
    boolean isOwn(NodeId node);

    /**
     * Whether the cluster has regions, and the commands are local requests, which need only see the writes of this
     * node's region.
     */
    boolean isLocal();

    /** Whether a replica answers heartbeats, and has not recently failed to run an atomic program to its end. */
    boolean takesPrograms(NodeId node);

    /**
     * Whether the commands have a home. All partitions then have the same replicas, so one call to such a replica can
     * carry the changes of any keys.
     */
    boolean hasHome();

    /** Whether the cluster has one node, so that a change is sent nowhere. */
    boolean isSingleNode();
}
