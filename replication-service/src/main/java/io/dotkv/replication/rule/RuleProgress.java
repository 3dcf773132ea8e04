package io.dotkv.replication.rule;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.storage.api.Remains;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides on this node's next step in one phase of the change of a rule: before the database is closed, or after. In a
 * <i>survey</i>, the storage of every member says what it has of the database.
 *
 * <p>An open database is closed after one survey that finds nothing. A closed one needs two, between which all replicas
 * converge. Otherwise a replica that has answered could pull a row from one that deletes it before its own answer.
 *
 * <p>One thread at a time.
 */
final class RuleProgress {
    /** The sweep takes over the deletes of another node after a minute. */
    private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(90);

    private static final long CLOSED_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The time for deletes to reach all replicas, and for the abort of the leading node to reach the others. */
    private static final long SPREAD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RuleState.Pending change;
    private final long seenNanos;
    private long surveyNanos;
    private long layoutVersion;
    private Stage stage = Stage.FIRST_SURVEY;
    private Optional<ConvergenceGoal> goal = Optional.empty();
    private String objection = "the nodes have not answered in time";

    private enum Stage {
        FIRST_SURVEY,
        CONVERGENCE,
        LAST_SURVEY,
        EMPTY,
        NOT_EMPTY
    }

    sealed interface Step {
        record Wait() implements Step {}

        record Survey(int database) implements Step {}

        /** @param goal empty for all events that exist now */
        record Converge(Optional<ConvergenceGoal> goal) implements Step {}

        record Propose(RuleChange change) implements Step {}
    }

    RuleProgress(RuleState.Pending change, long nowNanos) {
        this.change = change;
        this.seenNanos = nowNanos;
        this.surveyNanos = nowNanos;
    }

    RuleState.Pending change() {
        return change;
    }

    /** @param leads whether this node makes the steps. The others only abort a change that takes too long */
    Step next(NumberedLayout layout, boolean leads, long nowNanos) {
        if (layout.version() != layoutVersion) {
            layoutVersion = layout.version();
            stage = Stage.FIRST_SURVEY;
            goal = Optional.empty();
        }
        if (nowNanos - seenNanos >= (change.isClosed() ? CLOSED_NANOS : OPEN_NANOS) + (leads ? 0 : SPREAD_NANOS)) {
            return abort(objection);
        } else if (!leads) {
            return new Step.Wait();
        } else if (layout.isMoving()) {
            return abort("partitions have begun to move");
        }
        return switch (stage) {
            case FIRST_SURVEY, LAST_SURVEY ->
                nowNanos - surveyNanos < 0 ? new Step.Wait() : new Step.Survey(change.database());
            case CONVERGENCE -> new Step.Converge(goal);
            case EMPTY ->
                new Step.Propose(
                        change.isClosed()
                                ? new RuleChange.Finish(change.id(), layoutVersion)
                                : new RuleChange.Close(change.id()));
            case NOT_EMPTY -> abort(objection);
        };
    }

    private Step abort(String why) {
        return new Step.Propose(new RuleChange.Abort(change.id(), why));
    }

    /** @param answers those of the members that have answered */
    void surveyed(List<NodeId> members, SortedMap<NodeId, Remains> answers, long nowNanos) {
        boolean isEmpty = true;
        for (NodeId member : members) {
            Remains remains = answers.get(member);
            if (remains != Remains.NOTHING) {
                isEmpty = false;
                objection = remains == null ? "node " + member + " has not answered" : remains.at(member);
                if (remains != null && isFinal(remains, nowNanos)) {
                    stage = Stage.NOT_EMPTY;
                    return;
                }
            }
        }
        if (isEmpty) {
            stage = change.isClosed() && stage == Stage.FIRST_SURVEY ? Stage.CONVERGENCE : Stage.EMPTY;
        } else if (!change.isClosed()) {
            surveyNanos = nowNanos + PAUSE_NANOS;
        }
    }

    /** A closed database in which a client has just written opens again at once. */
    private boolean isFinal(Remains remains, long nowNanos) {
        return switch (remains) {
            case KEYS -> change.isClosed() || nowNanos - seenNanos >= SPREAD_NANOS;
            case DELETED_KEYS, PROGRAMS -> change.isClosed();
            case NOTHING, OLD_LAYOUT, HINTS, PARTITIONS -> false;
        };
    }

    void converging(ConvergenceReport report) {
        goal = Optional.of(report.goal());
        stage = report.isReached() ? Stage.LAST_SURVEY : Stage.CONVERGENCE;
        objection = "the replicas have not caught up in time";
    }
}
