package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.replication.api.Result;

/** An effect of a {@link DeltaSpread}. Replicas are indexes of its candidates. */
sealed interface SpreadEffect {

    /** Have the replica apply the delta. */
    record Apply(int replica, Delta delta) implements SpreadEffect, RunningCoordination.Call {}

    /**
     * Have these replicas in other regions apply the delta, a bit for each. It is no call of the request, which may end
     * long before their answers.
     */
    record Cross(long replicas, Delta delta) implements SpreadEffect {}

    /** Have the fallback of the replica keep the delta for it. */
    record Keep(int replica, Delta delta) implements SpreadEffect, RunningCoordination.Call {}

    /** The replica did not confirm the write: it will have to catch up. */
    record Unconfirmed(int replica) implements SpreadEffect {}

    /** The level is reached, or this round cannot reach it. */
    record End(Result<Copies> result) implements SpreadEffect, RunningCoordination.Reply {}

    /** Ask all replicas to confirm the write once more, in a new round. */
    record AskAgain(long fence) implements SpreadEffect, RunningCoordination.Reply {}
}
