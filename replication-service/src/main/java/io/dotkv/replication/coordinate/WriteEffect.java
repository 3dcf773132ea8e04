package io.dotkv.replication.coordinate;

import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Candidates;
import io.dotkv.storage.api.StampedWrite;

/** An effect of a write that the shell carries out. Replicas are indexes of its {@link Candidates}. */
sealed interface WriteEffect {
    /** Have the replica coordinate the mutation. */
    record Mutate(int replica) implements WriteEffect, RunningCoordination.Call {}

    /** Read the expiry of the key's large collections at a quorum, and send it to the replica. */
    record CatchUpExpiry(int replica) implements WriteEffect, RunningCoordination.Call {}

    /** Send the delta, which this replica is making durable, to the other replicas that can be reached. */
    record Spread(StampedWrite write, int origin, long reachable) implements WriteEffect {}

    /** Answer the client. */
    record Answer(Result<AppliedWrite> result) implements WriteEffect, RunningCoordination.Reply {}
}
