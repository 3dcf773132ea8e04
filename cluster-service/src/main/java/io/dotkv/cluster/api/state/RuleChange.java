package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.rules.RuleState;
import org.jspecify.annotations.Nullable;

/**
 * A step in the change of a database's rule of partitioning: {@link Begin}, {@link Close}, then {@link Finish}. An
 * {@link Abort} can follow the first two. See {@code docs/internals/decisions/0217-rules-of-partitioning.md}.
 */
public sealed interface RuleChange extends StateChange {

    /** Has the nodes find out whether a database is empty. It still serves requests. */
    record Begin(int database, PartitionRule before, PartitionRule target) implements RuleChange {
        public Begin {
            KeyspaceSettings.checkNumber(database);
        }

        /** Whether the database has the rule, or is about to get it. */
        public boolean isNeedless(ClusterState state) {
            RuleState.Pending running = state.layout().ruleState().change();
            return target
                    == (running != null && running.database() == database
                            ? running.target()
                            : state.layout().rules().of(database));
        }

        @Override
        public Outcome apply(ClusterState state) {
            NumberedLayout layout = state.layout();
            if (isNeedless(state)) {
                return new Outcome.Changed(state, 0);
            } else if (database == state.settings().value().strictDatabase()) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "database " + database
                                + " is the strict one, whose keys are always partitioned by their groups");
            } else if (layout.ruleState().change() != null || layout.rules().of(database) != before) {
                return new Outcome.Refused(Refusal.BUSY, "the rule of a database is just being changed; try again");
            } else if (layout.isMoving()) {
                return stillMoving();
            }
            long revision = state.settings().revision() + 1;
            RuleState begun = layout.ruleState().with(new RuleState.Pending(revision, database, target, false));
            return new Outcome.Changed(
                    state.with(
                            layout.with(begun),
                            new SettingsRecord(revision, state.settings().value())),
                    0);
        }
    }

    /** Has the replicas refuse the keys of the database, and all requests that were made before. */
    record Close(long id) implements RuleChange {
        @Override
        public Outcome apply(ClusterState state) {
            RuleState.Pending running = running(state, id);
            NumberedLayout layout = state.layout();
            if (running == null) {
                return outdated();
            } else if (running.isClosed()) {
                return new Outcome.Changed(state, 0);
            }
            RuleState closed =
                    layout.ruleState().with(new RuleState.Pending(id, running.database(), running.target(), true));
            return layout.isMoving()
                    ? stillMoving()
                    : changed(state, layout.renewed().with(closed));
        }
    }

    /**
     * Opens the database with its new rule.
     *
     * @param surveyed the version of the layout under which every member has found the database closed and empty
     */
    record Finish(long id, long surveyed) implements RuleChange {
        @Override
        public Outcome apply(ClusterState state) {
            RuleState.Pending running = running(state, id);
            if (running == null || !running.isClosed() || state.layout().version() != surveyed) {
                return outdated();
            }
            NumberedLayout next = state.layout().inNextGeneration();
            return next.isMoving()
                    ? stillMoving()
                    : changed(state, next.with(next.ruleState().changed(running, next.version())));
        }
    }

    /** Ends the change, and the database keeps its rule. */
    record Abort(long id, String why) implements RuleChange {
        @Override
        public Outcome apply(ClusterState state) {
            RuleState.Pending running = running(state, id);
            if (running == null) {
                return outdated();
            }
            NumberedLayout next = running.isClosed() ? state.layout().inNextGeneration() : state.layout();
            return changed(state, next.with(next.ruleState().aborted(why)));
        }
    }

    private static RuleState.@Nullable Pending running(ClusterState state, long id) {
        RuleState.Pending running = state.layout().ruleState().change();
        return running != null && running.id() == id ? running : null;
    }

    private static Outcome changed(ClusterState state, NumberedLayout next) {
        return new Outcome.Changed(state.with(next), 0);
    }

    private static Outcome outdated() {
        return new Outcome.Refused(Refusal.STALE, "that step in the change of a rule is outdated");
    }

    private static Outcome stillMoving() {
        return new Outcome.Refused(Refusal.BUSY, "partitions are still moving; try again when they have moved");
    }
}
