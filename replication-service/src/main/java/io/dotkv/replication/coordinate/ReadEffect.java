package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.route.Candidates;
import java.util.List;

/** An effect of a read that the shell carries out. Replicas are indexes of its {@link Candidates}. */
sealed interface ReadEffect {
    /** Ask the replica for the row. */
    record Ask(int replica) implements ReadEffect, RunningCoordination.Call {}

    /** Answer with the join of what these nodes have. */
    record Answer(Row row, List<NodeId> answeredBy) implements ReadEffect, RunningCoordination.Reply {}

    /** Answer that nothing was read. */
    record Fail(Failure failure) implements ReadEffect, RunningCoordination.Reply {}

    /** Bring the replica up to date before the answer, and tell how that ended. */
    record Settle(int replica, Delta delta) implements ReadEffect, RunningCoordination.Call {}

    /** Ask the replica for its clock, and then for the row again. */
    record Verify(int replica) implements ReadEffect, RunningCoordination.Call {}

    /** Have the key checked for silent damage; nobody waits for it. */
    record Suspect() implements ReadEffect {}

    /** Bring the replica up to date; nobody waits for it. */
    record Repair(int replica, Delta delta) implements ReadEffect, RunningCoordination.Call {}
}
