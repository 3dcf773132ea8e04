package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A change of the layout. Each that moves partitions names the version of the layout that it starts from, and is
 * refused after another one: whoever proposed it then looks at the new layout first.
 */
public sealed interface LayoutChange extends StateChange {
    /**
     * Partitions begin to move.
     *
     * @param after the version of the layout that it starts from
     * @param targets for each partition that moves, the numbers of the members that are to hold it, the preferred
     *     coordinator first
     */
    record Move(long after, SortedMap<PartitionId, List<Integer>> targets) implements LayoutChange {
        public Move {
            targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
        }

        @Override
        public Outcome apply(ClusterState state) {
            if (state.moves().isPaused()) {
                return new Outcome.Refused(Refusal.BUSY, "moves are paused; resume them first");
            }
            return applied(state, after, targets.keySet(), placement -> !placement.isMoving(), layout -> {
                for (List<Integer> target : targets.values()) {
                    if (target.isEmpty()
                            || target.size() > PartitionId.MAX_REPLICAS
                            || target.stream().distinct().count() < target.size()
                            || !target.stream().allMatch(state::hasNumber)) {
                        return new Outcome.Refused(
                                Refusal.UNFIT,
                                "a partition moves to 1 to " + PartitionId.MAX_REPLICAS + " different members, not to "
                                        + target);
                    }
                }
                return new Outcome.Changed(state.with(layout.withMoves(targets)), 0);
            });
        }
    }

    /**
     * The moves of these partitions come one phase further. Whoever proposes it has made sure that the conditions of
     * the next phase hold, see {@code docs/internals/decisions/0031-moving-partitions.md}.
     */
    record Advance(long after, List<PartitionId> partitions) implements LayoutChange {
        public Advance {
            partitions = List.copyOf(partitions);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return applied(
                    state,
                    after,
                    partitions,
                    Placement::isMoving,
                    layout -> new Outcome.Changed(state.with(layout.withAdvanced(partitions, state.boots())), 0));
        }
    }

    /**
     * The moves of these partitions are given up: the members that held them before hold them on. A move away from a
     * region that was given up cannot be aborted.
     */
    record Abort(long after, List<PartitionId> partitions) implements LayoutChange {
        public Abort {
            partitions = List.copyOf(partitions);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return applied(
                    state,
                    after,
                    partitions,
                    placement -> placement.canAbort() && !placement.isLeaving(state.regions()::isGivenUp),
                    layout -> new Outcome.Changed(state.with(layout.withAborted(partitions, state.boots())), 0));
        }
    }

    /**
     * Each partition is to have another number of replicas. None moves by this alone.
     *
     * @param before the number that it starts from
     * @param wanted the new number
     */
    record SetWantedReplicas(int before, int wanted) implements LayoutChange {
        @Override
        public Outcome apply(ClusterState state) {
            int present = state.layout().replicas();
            if (state.regions().isOn()) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "the cluster has regions, so each needs a number of replicas of its own, as in "
                                + state.regions().replicas());
            }
            if (wanted < 1 || wanted > RegionReplicas.MOST_IN_ONE) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "a partition has 1 to " + RegionReplicas.MOST_IN_ONE + " replicas, not "
                                + Integer.toUnsignedString(wanted));
            }
            if (present == wanted) {
                return new Outcome.Changed(state, 0);
            }
            return before == present
                    ? new Outcome.Changed(state.with(state.layout().withReplicas(wanted)), 0)
                    : new Outcome.Refused(
                            Refusal.STALE,
                            "the change starts from " + before + " replicas of each partition, and " + present
                                    + " are agreed on now");
        }
    }

    /**
     * Partitions are to move in another way.
     *
     * @param before the settings that it starts from
     */
    record SetMoves(MoveSettings before, MoveSettings wanted) implements LayoutChange {
        @Override
        public Outcome apply(ClusterState state) {
            if (state.moves().equals(wanted)) {
                return new Outcome.Changed(state, 0);
            }
            return state.moves().equals(before)
                    ? new Outcome.Changed(state.with(wanted), 0)
                    : new Outcome.Refused(
                            Refusal.STALE, "somebody else has changed how partitions move; look at that first");
        }
    }

    /**
     * A member becomes the home of its region.
     *
     * @param after the version of the layout under which the former home has stopped to run commands
     */
    record SetHome(long after, int member) implements LayoutChange {

        @Override
        public Outcome apply(ClusterState state) {
            NumberedLayout layout = state.layout();
            if (after != layout.version()) {
                return layout.homes().contains(member) ? new Outcome.Changed(state, 0) : stale(after, layout);
            } else if (!state.hasNumber(member)) {
                return new Outcome.Refused(
                        Refusal.NOT_A_MEMBER, "no member has the number " + Integer.toUnsignedString(member));
            }
            Regions regions = state.regions();
            SortedSet<Integer> homes = new TreeSet<>(layout.homes());
            homes.removeIf(home -> !state.hasNumber(home) || regions.of(home).equals(regions.of(member)));
            homes.add(member);
            return new Outcome.Changed(state.with(layout.withHomes(after + 1, homes)), 0);
        }
    }

    /** What becomes of the layout when the change starts from it. */
    interface Change {
        Outcome apply(NumberedLayout layout);
    }

    private static Outcome stale(long after, NumberedLayout layout) {
        return new Outcome.Refused(
                Refusal.STALE,
                "the change starts from layout " + after + ", and layout " + layout.version()
                        + " holds now; look at that one first");
    }

    private static Outcome applied(
            ClusterState state,
            long after,
            Collection<PartitionId> partitions,
            Predicate<Placement> isReady,
            Change change) {
        NumberedLayout layout = state.layout();
        if (after != layout.version()) {
            return stale(after, layout);
        }
        for (PartitionId partition : partitions) {
            if (partition.number() >= layout.partitions()) {
                return new Outcome.Refused(
                        Refusal.UNFIT, "there is no partition " + partition + " among " + layout.partitions());
            }
            if (!isReady.test(layout.placementOf(partition.number()))) {
                return new Outcome.Refused(
                        Refusal.BUSY,
                        "partition " + partition + " is "
                                + layout.placementOf(partition.number()).phase());
            }
        }
        return partitions.isEmpty() ? new Outcome.Changed(state, 0) : change.apply(layout);
    }
}
