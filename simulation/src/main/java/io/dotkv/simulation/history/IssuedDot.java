package io.dotkv.simulation.history;

import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import java.util.List;

/**
 * A dot that was assigned to a mutation.
 *
 * @param requestId of the mutation
 * @param node where
 * @param nanos true time
 */
public record IssuedDot(PartitionId partition, Delta delta, String requestId, String node, long nanos, Basis basis) {
    /** What the attempt knew when it ran. */
    public enum Basis {
        /** The client's context. */
        CONTEXT,
        /** That a quorum had no earlier attempt. */
        ASKED,
        /** Only the row of its replica. */
        BLIND
    }

    /** Whether it ran before another put, and the clocks have not put it first. */
    public boolean isTakenForLaterThan(IssuedDot other) {
        return nanos < other.nanos && Leaf.newestTime(written()).compareTo(Leaf.newestTime(other.written())) >= 0;
    }

    public Dot dot() {
        return delta.events().getFirst();
    }

    public Key key() {
        return delta.key();
    }

    /** The leaves that it made, without the cancels of a reset and those that its delta carries along. */
    public List<Leaf> written() {
        return delta.leaves().stream()
                .filter(leaf -> delta.events().contains(leaf.dot()) && !CancelLeaves.isReset(leaf))
                .toList();
    }

    public boolean isPut() {
        return !written().isEmpty();
    }

    /** Whether it is a put of a plain value. */
    public boolean isOfPlainValue() {
        return isPut() && written().getFirst().path().isEmpty();
    }

    /** Whether it replaces or deletes what that dot wrote. */
    public boolean covers(Dot other) {
        return !delta.events().contains(other)
                && delta.context().contains(other)
                && !History.shows(delta.leaves(), other);
    }
}
