package io.dotkv.replication.command;

import io.dotkv.commands.Executed;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.util.List;

/**
 * An action that a {@link CommandCoordination} asks for. That state machine gets a sequence of commands run at their
 * replicas, but makes no calls itself. An index is the position of a command in that sequence.
 */
sealed interface CommandEffect {

    /** Have a replica run {@code count} consecutive requests, beginning at the index {@code from}. */
    record Execute(NodeId node, int from, int count, Requests.Execute.Mode mode)
            implements CommandEffect, RunningCoordination.Call {}

    /**
     * Read the key at a quorum, and send what is found to the replica.
     *
     * @param requestId the id of a command whose earlier attempts are to be looked for; else empty
     */
    record CatchUp(NodeId node, Key key, String requestId) implements CommandEffect, RunningCoordination.Call {}

    /**
     * Read the expiry of the key's large collections at a quorum, and send that expiry to the replica. The replica has
     * refused to delete a collection as expired, because it may have missed a write that has extended the expiry.
     */
    record CatchUpExpiry(NodeId node, Key key) implements CommandEffect, RunningCoordination.Call {}

    /** Bring the home the events of a majority. It has refused a command, because it lacks elements of its key. */
    record SupplyHome(NodeId node, PartitionId partition, HomeEpoch epoch, Refusal refusal)
            implements CommandEffect, RunningCoordination.Call {}

    /** Resume when the partition may have a home to which commands can be sent, under the newest layout. */
    record AwaitHome(PartitionId partition) implements CommandEffect, RunningCoordination.Call {}

    /** Resume when so many bytes are reserved for replies. */
    record AwaitRoom(long bytes) implements CommandEffect, RunningCoordination.Call {}

    /** Resume after a time, under the newest layout. */
    record Pause(long nanos) implements CommandEffect, RunningCoordination.Call {}

    /** Send a change to the other replicas. It is durable at {@code origin}, the replica that has run the command. */
    record Spread(int index, NodeId origin, Execution execution) implements CommandEffect, RunningCoordination.Call {}

    /** Send all changes of one call to the other replicas, in one call for each replica. */
    record SpreadAll(List<Spread> changes) implements CommandEffect, RunningCoordination.Call {}

    /** Answer with the results so far. The commands without a result have not begun. */
    record Answer(List<Result<Executed>> results) implements CommandEffect, RunningCoordination.Reply {}
}
