package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import org.jspecify.annotations.Nullable;

/**
 * A step in the handover of a database to another region: {@link Begin}, then {@link Idle} of each member, then
 * {@link End}. See {@code docs/internals/decisions/0216-a-database-can-belong-to-one-region.md}.
 */
public sealed interface DatabaseChange extends StateChange {

    int database();

    /** Closes a database. An empty name stands for no region. */
    record Begin(int database, String before, String target) implements DatabaseChange {

        public Begin {
            KeyspaceSettings.checkNumber(database);
            DatabaseRegion.checkName(target);
        }

        @Override
        public Outcome apply(ClusterState state) {
            DatabaseRegion present = state.settings().value().region(database);
            if (present.wanted().equals(target)) {
                return new Outcome.Changed(state, 0);
            }
            String objection = target.isEmpty() ? null : objection(state);
            if (objection != null) {
                return new Outcome.Refused(Refusal.UNFIT, objection);
            } else if (present.handover() != null || !present.region().equals(before)) {
                return new Outcome.Refused(
                        Refusal.BUSY, "the region of database " + database + " is just being changed; try again");
            } else if (!state.layout().which(Placement::isMoving).isEmpty()) {
                return new Outcome.Refused(Refusal.BUSY, "partitions are still moving; try again when they have moved");
            }
            return changed(
                    state,
                    database,
                    new DatabaseRegion(
                            before, new DatabaseRegion.Handover(state.settings().revision() + 1, target)));
        }

        private @Nullable String objection(ClusterState state) {
            Regions regions = state.regions();
            if (!regions.isOn()) {
                return "the cluster has no regions";
            } else if (database == state.settings().value().strictDatabase()) {
                return "database " + database
                        + " is the strict one, whose commands have one order in all regions anyway";
            } else if (regions.replicas().of(target) == 0) {
                return target + " is no region with replicas; those are "
                        + String.join(", ", regions.replicas().regions());
            }
            return state.layout()
                            .which(placement -> regions.within(placement.readers(), target).length == 0)
                            .isEmpty()
                    ? null
                    : "the region " + target + " does not have replicas of all partitions yet";
        }
    }

    /** A member has seen that the database is closed, and its commands and programs there have ended. */
    record Idle(int database, long handover, int member) implements DatabaseChange {

        public Idle {
            KeyspaceSettings.checkNumber(database);
        }

        @Override
        public Outcome apply(ClusterState state) {
            DatabaseRegion present = state.settings().value().region(database);
            DatabaseRegion.Handover running = present.handover();
            if (running == null || running.id() != handover) {
                return hasEnded(database);
            }
            return member > 0 && state.numbers().get(member)
                    ? changed(state, database, new DatabaseRegion(present.region(), running.withIdle(member)))
                    : new Outcome.Refused(Refusal.NOT_A_MEMBER, "no member has the number " + member);
        }
    }

    /** Opens the database in the next region, whose replicas have all its writes, or after an abort in the former. */
    record End(int database, long handover, boolean isAborted) implements DatabaseChange {

        public End {
            KeyspaceSettings.checkNumber(database);
        }

        @Override
        public Outcome apply(ClusterState state) {
            DatabaseRegion present = state.settings().value().region(database);
            DatabaseRegion.Handover running = present.handover();
            if (running == null || running.id() != handover) {
                return hasEnded(database);
            }
            return isAborted || running.awaited(state).isEmpty()
                    ? changed(
                            state, database, new DatabaseRegion(isAborted ? present.region() : running.target(), null))
                    : new Outcome.Refused(
                            Refusal.BUSY, "the nodes " + running.awaited(state) + " may still run commands");
        }
    }

    private static Outcome hasEnded(int database) {
        return new Outcome.Refused(Refusal.STALE, "that handover of database " + database + " has ended");
    }

    private static Outcome changed(ClusterState state, int database, DatabaseRegion next) {
        SettingsRecord before = state.settings();
        SettingsRecord after = before.then(before.value().withRegion(database, next));
        return new Outcome.Changed(after.equals(before) ? state : state.with(after), 0);
    }
}
