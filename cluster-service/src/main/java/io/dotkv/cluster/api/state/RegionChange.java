package io.dotkv.cluster.api.state;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A change of the regions. Only {@link GiveUp} moves partitions by itself. */
public sealed interface RegionChange extends StateChange {
    /** The option of a member names its region. Once it has one, that changes only while the member holds nothing. */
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
            if (present.equals(region)) {
                return new Outcome.Changed(state, 0);
            }
            if (!present.isEmpty() && state.layout().isHolder(number)) {
                return new Outcome.Refused(
                        Refusal.UNFIT,
                        "node " + node + " holds partitions in the region " + present
                                + ", so it cannot change to the region " + region + ". Start it with --region "
                                + present
                                + ". To move it, first give it the capacity 0, and wait until it holds nothing");
            }
            Regions named = state.regions().with(number, region);
            boolean turnsOn = !named.isOn() && unnamedHolder(state, named).isEmpty();
            return new Outcome.Changed(
                    state.with(turnsOn ? named.with(presentCounts(state.layout(), named)) : named), 0);
        }

        /** Counts under which no region loses a replica; none if they would be too many. */
        private static RegionReplicas presentCounts(NumberedLayout layout, Regions named) {
            SortedMap<String, Integer> most = new TreeMap<>();
            for (int partition = 0; partition < layout.partitions(); partition++) {
                Multiset<String> held = TreeMultiset.create();
                Arrays.stream(layout.placementOf(partition).next()).forEach(member -> held.add(named.named(member)));
                held.forEachEntry((region, count) -> most.merge(region, count, Math::max));
            }
            most.remove("");
            if (most.size() == 1) {
                return RegionReplicas.each(most.keySet(), layout.replicas());
            }
            return most.values().stream().mapToInt(Integer::intValue).sum() > PartitionId.MAX_REPLICAS
                    ? RegionReplicas.NONE
                    : new RegionReplicas(most.entrySet().stream()
                            .map(each -> new RegionReplicas.Count(each.getKey(), each.getValue()))
                            .toList());
        }
    }

    /**
     * Some regions are to have other numbers of replicas. The others keep theirs.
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
            return unnamedHolder(state, state.regions())
                    .map(node ->
                            "node " + node + " holds partitions and has no region; restart it with --region first");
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

    private static Optional<NodeId> unnamedHolder(ClusterState state, Regions regions) {
        return state.members().stream()
                .filter(member -> state.layout().isHolder(member.number())
                        && regions.named(member.number()).isEmpty())
                .map(RegisteredMember::node)
                .findFirst();
    }
}
