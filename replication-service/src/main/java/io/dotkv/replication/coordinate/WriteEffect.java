package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Candidates;
import io.dotkv.storage.api.StampedWrite;

/** An effect of a write that the shell carries out. Replicas are indexes of its {@link Candidates}. */
sealed interface WriteEffect {
    /** Have the replica coordinate the mutation. */
    record Mutate(int replica) implements WriteEffect, RunningCoordination.Call {}

    /** Have the replica apply the delta. */
    record Apply(int replica, Delta delta) implements WriteEffect, RunningCoordination.Call {}

    /** Have the fallback of the replica keep the delta for it. */
    record Keep(int replica, Delta delta) implements WriteEffect, RunningCoordination.Call {}

    /** Answer the client. */
    record Answer(Result<AppliedWrite> result) implements WriteEffect, RunningCoordination.Reply {}

    /** Ask all replicas to confirm the write once more, and answer the client by that. */
    record AskAgain(StampedWrite write, long fence) implements WriteEffect, RunningCoordination.Reply {}

    /** The replica did not confirm a write that was assigned: it will have to catch up. */
    record Unconfirmed(int replica) implements WriteEffect {}
}
