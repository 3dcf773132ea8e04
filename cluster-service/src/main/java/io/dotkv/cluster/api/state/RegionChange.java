package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A change of the regions. Only {@link GiveUp} moves partitions by itself. */
public sealed interface RegionChange extends StateChange {
    /**
     * The option of a member names its region. Once regions are on, that changes only while the member holds nothing.
     */
    record SetRegion(NodeId node, String instance, String region) implements RegionChange {
        public SetRegion {
            Regions.checkName(region);
        }

        @Override
        public Outcome apply(ClusterState state) {
            Optional<RegisteredMember> member =
                    state.member(node).filter(found -> found.instance().equals(instance));
            if (member.isEmpty()) {
                return new Outcome.Refused(Refusal.NOT_A_MEMBER, node + " is no member of the cluster; it joins first");
            }
            if (state.regions().givenUp().contains(region)) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "the region " + region
                                + " was given up, and its name cannot be used again. Choose another name for --region");
            }
            int number = member.get().number();
            String present = state.regions().named(number);
            boolean isNew = !present.equals(region);
            if (isNew
                    && !present.isEmpty()
                    && state.regions().isOn()
                    && state.layout().isHolder(number)) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "node " + node + " holds partitions in the region " + present
                                + ", so it cannot change to the region " + region + ". Start it with --region "
                                + present + ". To move it, first " + howToEmpty(state, number)
                                + ", and wait until it holds nothing");
            }
            Regions named = state.regions().with(number, region);
            Regions changed = firstCounts(state, named).map(named::with).orElse(named);
            return new Outcome.Changed(changed.equals(state.regions()) ? state : state.with(changed), 0);
        }

        /** Whether regions turn on when any member repeats its region, as after the last unnamed holder has gone. */
        public static boolean isDue(ClusterState state) {
            return firstCounts(state, state.regions()).isPresent();
        }

        /** Regions turn on by themselves only if all holders are in one, because nothing has to move then. */
        private static Optional<RegionReplicas> firstCounts(ClusterState state, Regions named) {
            if (named.isOn()) {
                return Optional.empty();
            }
            SortedSet<String> holding = holding(state, named);
            return holding.size() == 1 && !holding.contains("")
                    ? Optional.of(RegionReplicas.each(holding, state.layout().replicas()))
                    : Optional.empty();
        }

        /** A member with the capacity 0 keeps the partitions that no other member of its region can take. */
        private static String howToEmpty(ClusterState state, int number) {
            String region = state.regions().of(number);
            long others = state.members().stream()
                    .filter(other -> other.number() != number
                            && other.role().canHold()
                            && state.regions().of(other.number()).equals(region))
                    .count();
            return others >= state.replicasIn(region)
                    ? "give it the capacity 0"
                    : "start more nodes in " + region + " or run \"dotkv cluster replicas " + region + "=" + others
                            + "\", then give it the capacity 0";
        }
    }

    /**
     * Some regions are to have other numbers of replicas. The others keep theirs. While regions are off, it turns them
     * on, and must name every region that holds data.
     *
     * @param before the counts that it starts from
     */
    record SetCounts(RegionReplicas before, RegionReplicas change) implements RegionChange {
        @Override
        public Outcome apply(ClusterState state) {
            Regions regions = state.regions();
            Optional<String> objection = objection(state);
            if (objection.isPresent()) {
                return new Outcome.Refused(Refusal.UNFIT, objection.get());
            }
            RegionReplicas wanted = before.with(change);
            if (regions.replicas().equals(wanted)) {
                return new Outcome.Changed(state, 0);
            }
            return regions.replicas().equals(before)
                    ? new Outcome.Changed(state.with(regions.with(wanted)), 0)
                    : new Outcome.Refused(
                            Refusal.STALE,
                            "the replicas of the regions have just changed to " + regions.replicas() + "; try again");
        }

        private Optional<String> objection(ClusterState state) {
            SortedSet<String> known = new TreeSet<>(before.regions());
            state.members().forEach(member -> known.add(state.regions().named(member.number())));
            known.remove("");
            for (String region : change.regions()) {
                if (state.regions().givenUp().contains(region)) {
                    return Optional.of("the region " + region + " was given up, and its name cannot be used again");
                }
                List<Integer> owned = state.settings().value().databasesOf(region);
                if (change.of(region) == 0 && !owned.isEmpty()) {
                    return Optional.of("database " + owned.getFirst() + " belongs to the region " + region
                            + "; first run \"dotkv cluster database " + owned.getFirst() + " --region OTHER\"");
                }
                if (!known.contains(region)) {
                    return Optional.of("no member is in the region " + region
                            + (known.isEmpty() ? "" : "; the regions are " + String.join(", ", known))
                            + ". Start its nodes with --region " + region + " first");
                }
            }
            try {
                if (before.with(change).isEmpty()) {
                    return Optional.of("at least one region must keep its replicas");
                }
            } catch (IllegalArgumentException tooMany) {
                return Optional.of(String.valueOf(tooMany.getMessage()));
            }
            return state.regions().isOn() ? Optional.empty() : objectionToFirst(state);
        }

        /** A region that the first counts leave out would lose its data. */
        private Optional<String> objectionToFirst(ClusterState state) {
            IntPredicate isUnnamed = number -> state.layout().isHolder(number)
                    && state.regions().named(number).isEmpty();
            SortedSet<String> holding = holding(state, state.regions());
            Optional<String> member = state.members().stream()
                    .filter(each -> isUnnamed.test(each.number()))
                    .map(each -> "node " + each.node()
                            + " holds partitions and has no region; restart it with --region first")
                    .findFirst();
            Optional<String> departed = state.departures().stream()
                    .filter(each -> isUnnamed.test(each.number()))
                    .map(each -> "node " + each.node()
                            + " is gone and had no region; wait until its partitions have moved to others")
                    .findFirst();
            return member.or(() -> departed)
                    .or(() -> change.regions().containsAll(holding)
                            ? Optional.empty()
                            : Optional.of("regions are not on yet, so give a number for each region that holds data: "
                                    + String.join(", ", holding)));
        }
    }

    /** A region is given up for ever, see {@link Survivors}. */
    record GiveUp(String region) implements RegionChange {
        public GiveUp {
            Regions.checkName(region);
        }

        @Override
        public Outcome apply(ClusterState state) {
            if (state.regions().givenUp().contains(region)) {
                return new Outcome.Changed(state, 0);
            }
            Survivors survivors = new Survivors(state, region);
            return survivors
                    .objection()
                    .<Outcome>map(why -> new Outcome.Refused(Refusal.UNFIT, why))
                    .orElseGet(() -> new Outcome.Changed(survivors.alone(), 0));
        }
    }

    /** The regions that the holders of partitions have named, also departed ones; the empty name if one has none. */
    private static SortedSet<String> holding(ClusterState state, Regions regions) {
        return IntStream.range(1, state.nextNumber())
                .filter(state.layout()::isHolder)
                .mapToObj(regions::named)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
