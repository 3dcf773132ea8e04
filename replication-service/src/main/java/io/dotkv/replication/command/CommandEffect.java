package io.dotkv.replication.command;

import io.dotkv.commands.Executed;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import java.util.List;

/** An effect of a {@link CommandCoordination}. Commands are named by their index in its operation. */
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

    /** Read the expiry of the key's large collections at a quorum, and send that expiry to the replica. */
    record CatchUpExpiry(NodeId node, Key key) implements CommandEffect, RunningCoordination.Call {}

    /** Resume after a time, under the newest layout. */
    record Pause(long nanos) implements CommandEffect, RunningCoordination.Call {}

    /** Send a change that is durable at its origin to the other replicas. */
    record Spread(int index, NodeId origin, Execution execution) implements CommandEffect, RunningCoordination.Call {}

    /** Send all changes of one call to the other replicas, in one call for each replica. */
    record SpreadAll(List<Spread> changes) implements CommandEffect, RunningCoordination.Call {}

    /** Keep a change that is not durable yet for the commit of its program. */
    record Stage(StagedWrites.Write write) implements CommandEffect {}

    /** Answer with the results so far. The commands without a result have not begun. */
    record Answer(List<Result<Executed>> results) implements CommandEffect, RunningCoordination.Reply {}
}
