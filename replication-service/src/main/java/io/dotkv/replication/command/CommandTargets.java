package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.storage.api.HomeEpoch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator of Redis commands needs to know about the replicas, for commands at one consistency level. The
 * answers may change while a command is under way, for example when a replica becomes unreachable.
 */
interface CommandTargets {

    PartitionId partitionOf(Key key);

    /**
     * The first reachable replica that passes the test, in the order that all nodes share; null if there is none. A
     * known home comes first. Replicas that have stopped answering heartbeats come last.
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
     * Whether this replica may store the changes of commands without write ids. That is so if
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

    /** Whether changes with the same replicas may travel to each of them in one call. */
    boolean packsChanges();

    /** Whether the cluster has one node, so that a change is sent nowhere. */
    boolean isSingleNode();

    /** Whether the commands of a partition run only at the home of an epoch. */
    boolean hasEpochs(PartitionId partition);

    /** The home to which fenced commands may be sent now; null if they have to wait for one. */
    @Nullable
    NodeId homeOf(PartitionId partition);

    /** The epoch for a call to that home. */
    HomeEpoch epochOf(PartitionId partition);

    /** Whether a request is fenced. One that only ends or continues something goes to the replica at which it began. */
    default boolean hasEpochs(PartitionId partition, KeyRequest request) {
        return !LatchRequest.keepsOrReleases(request) && hasEpochs(partition);
    }

    default HomeEpoch epochOf(PartitionId partition, KeyRequest request) {
        return hasEpochs(partition, request) ? epochOf(partition) : HomeEpoch.NONE;
    }

    /** Whether the commands of two partitions can be in one batch. */
    default boolean haveSameReplicas(PartitionId some, PartitionId other) {
        return true;
    }

    /** How many replicas a committed batch has; 0 if its changes also have to be sent to further ones. */
    default int copiesOfBatch(PartitionId partition) {
        return 0;
    }

    /** Whether the deltas of batched commands are of no use to their coordinator. */
    default boolean allowsFolding(RunCommands operation) {
        return false;
    }

    /** How many replicas have to hold a batch. */
    default int majorityOf(PartitionId partition) {
        return 1;
    }
}
