package io.dotkv.cluster.register;

import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.membership.Now;
import java.util.List;

/** A proposal that is under way, or to be made again at some time. One thread. */
final class Retry {
    private static final long TRY_NANOS = 5_000_000_000L;
    private static final long PAUSE_NANOS = 500_000_000;

    private long id;
    private long askedNanos;
    private long nextNanos;

    boolean isDue(Now now) {
        return id == 0 && now.nanos() >= nextNanos;
    }

    /** It is not due before that time. */
    void pauseUntil(long nanos) {
        nextNanos = nanos;
    }

    List<RegisterEffect> propose(PendingProposals proposals, StateChange change, Now now) {
        id = proposals.nextId();
        askedNanos = now.nanos();
        return proposals.add(id, change, now.nanos() + TRY_NANOS, now);
    }

    /** Whether the proposal that was decided is this one. */
    boolean ends(long decided) {
        boolean isThis = id != 0 && id == decided;
        if (isThis) {
            id = 0;
            nextNanos = askedNanos + PAUSE_NANOS;
        }
        return isThis;
    }
}
