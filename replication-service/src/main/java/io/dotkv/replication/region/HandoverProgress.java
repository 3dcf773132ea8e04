package io.dotkv.replication.region;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Decides on this node's next step in one handover of a database. One thread at a time. */
final class HandoverProgress {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int database;
    private final long id;
    private final long seenNanos;
    private Optional<ConvergenceGoal> goal = Optional.empty();
    private boolean hasConverged;

    sealed interface Step {
        record Wait() implements Step {}

        record Propose(DatabaseChange change) implements Step {}

        /** @param goal empty for all events that exist now */
        record Converge(Optional<ConvergenceGoal> goal) implements Step {}
    }

    HandoverProgress(int database, long id, long nowNanos) {
        this.database = database;
        this.id = id;
        this.seenNanos = nowNanos;
    }

    boolean isOf(DatabaseRegion.Handover handover) {
        return handover.id() == id;
    }

    /** @param isIdle whether this node has no commands of the database under way */
    Step next(DatabaseRegion.Handover handover, ClusterView view, boolean isIdle, long nowNanos) {
        Agreement agreement = view.agreement().orElseThrow();
        List<NodeId> awaited = handover.awaited(agreement.state());
        if (hasConverged && awaited.isEmpty()) {
            return new Step.Propose(new DatabaseChange.End(database, id, false));
        } else if (nowNanos - seenNanos >= PATIENCE_NANOS) {
            return new Step.Propose(new DatabaseChange.End(database, id, true));
        } else if (isIdle && awaited.contains(view.self())) {
            return new Step.Propose(new DatabaseChange.Idle(
                    database, id, agreement.numberOf(view.self()).orElseThrow()));
        }
        // Only a goal from after the last command has all acknowledged writes.
        return awaited.isEmpty() && view.isFirstAlive() ? new Step.Converge(goal) : new Step.Wait();
    }

    void converging(ConvergenceReport report) {
        goal = Optional.of(report.goal());
        hasConverged = report.isReached();
    }
}
