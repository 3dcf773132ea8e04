package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.leaving;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LayoutPlanTest {
    private static ClusterState formed(int founders, int partitions, int replicas) {
        List<NodeId> names = IntStream.range(0, founders)
                .mapToObj(index -> node(Character.toString('a' + index)))
                .toList();
        return ClusterState.first(new Formation(
                "ab".repeat(16),
                Bytes.wrap(new byte[32]),
                names,
                names.stream().map(name -> name + "-1").toList(),
                partitions,
                replicas));
    }

    private static StateChange role(String name, String zone, int capacity) {
        return new MemberChange.SetRole(node(name), name + "-1", new MemberRole(zone, capacity, false));
    }

    /** The state when the moves of a plan have come to their end. */
    private static ClusterState carriedOut(ClusterState state, SortedMap<PartitionId, List<Integer>> plan) {
        if (plan.isEmpty()) {
            return state;
        }
        long version = state.layout().version();
        List<PartitionId> moved = List.copyOf(plan.keySet());
        return after(
                state,
                new LayoutChange.Move(version, plan),
                new LayoutChange.Advance(version + 1, moved),
                new LayoutChange.Advance(version + 2, moved));
    }

    @Test
    void theFirstLayoutNeedsNoMove() {
        for (int founders = 1; founders <= 9; founders++) {
            for (int replicas = 1; replicas <= 5; replicas++) {
                assertThat(LayoutPlan.of(formed(founders, 256, replicas), number -> true))
                        .as("%d founders, %d replicas", founders, replicas)
                        .isEmpty();
            }
        }
    }

    @Test
    void aNewMemberGetsItsShareAndEachPartitionKeepsItsNumberOfReplicas() {
        ClusterState state = after(formed(3, 256, 3), join("d"));
        ClusterState moved = carriedOut(state, LayoutPlan.of(state, number -> true));
        assertThat(moved.layout().which(placement -> placement.isHeldBy(4))).hasSize(192);
        assertThat(moved.layout().which(placement -> placement.current().length == 3))
                .hasSize(256);
    }

    @Test
    void aClusterThatBeganWithOneNodeGetsMoreReplicasWhenOthersJoin() {
        ClusterState state = after(formed(1, 16, 3), join("b"), join("c"));
        ClusterState moved = carriedOut(state, LayoutPlan.of(state, number -> true));
        assertThat(moved.layout().which(placement -> placement.current().length == 3))
                .hasSize(16);
    }

    @Test
    void whenNobodyCanHoldDataNothingMoves() {
        ClusterState state = after(formedBy("a", "b"), role("a", "", 0), leaving("b"));
        assertThat(LayoutPlan.of(state, number -> true)).isEmpty();
    }

    @Test
    void noPartitionMovesToReplicasOfWhichNoMajorityIsAlive() {
        ClusterState state = after(formed(3, 16, 3), leaving("c"));
        assertThat(LayoutPlan.of(state, number -> number != 2)).isEmpty();
        assertThat(LayoutPlan.of(state, number -> true)).hasSize(16);
    }

    @Test
    void aMemberWithoutCapacityKeepsWhatNobodyElseCanHold() {
        ClusterState state = after(formed(3, 16, 3), role("b", "", 0), role("c", "", 0));
        assertThat(LayoutPlan.of(state, number -> true)).isEmpty();
        ClusterState grown = after(state, join("d"));
        assertThat(carriedOut(grown, LayoutPlan.of(grown, number -> true))
                        .layout()
                        .which(placement -> placement.isHeldBy(4)))
                .hasSize(16);
    }

    @Test
    void aMemberThatIsAwayKeepsItsPartitions() {
        assertThat(LayoutPlan.of(after(formed(3, 16, 3), join("d")), number -> number < 3))
                .isEmpty();
    }

    @Test
    void withoutBalancingOnlyThePlacesOfThoseWhoGoAreFilled() {
        ClusterState state = after(formed(5, 256, 3), join("f"), leaving("a"));
        SortedMap<PartitionId, List<Integer>> plan = LayoutPlan.ofDepartures(state, number -> true);
        assertThat(plan.keySet()).containsExactlyElementsOf(state.layout().which(placement -> placement.isHeldBy(1)));
        plan.forEach((partition, target) -> assertThat(target)
                .doesNotContain(1)
                .containsAll(Arrays.stream(
                                state.layout().placementOf(partition.number()).current())
                        .filter(member -> member != 1)
                        .boxed()
                        .toList()));
        assertThat(LayoutPlan.ofDepartures(carriedOut(state, plan), number -> true))
                .isEmpty();
    }

    /** Members join, leave, are removed and get other roles, and some are away. */
    @Test
    void whenItsMovesAreCarriedOutThereIsNothingMoreToMove() {
        Seeds.run(1_000, random -> {
            ClusterState state = formed(1 + random.nextInt(9), 1 << random.nextInt(7), 1 + random.nextInt(5));
            for (int step = 0; step < 6; step++) {
                state = changed(state, random);
                int away = random.nextInt(3) == 0 ? 1 + random.nextInt(12) : 0;
                IntPredicate isAlive = number -> number != away;
                SortedMap<PartitionId, List<Integer>> plan = LayoutPlan.of(state, isAlive);
                assertNothingMovesTo(away, plan, state);
                state = carriedOut(state, plan);
                assertThat(LayoutPlan.of(state, isAlive)).isEmpty();
                if (away == 0) {
                    assertFits(state);
                }
            }
        });
    }

    private static ClusterState changed(ClusterState before, RandomSource random) {
        ClusterState state = before;
        for (int change = 1 + random.nextInt(3); change > 0; change--) {
            String name = Character.toString('a' + random.nextInt(12));
            StateChange next = switch (random.nextInt(7)) {
                case 0 -> new MemberChange.Remove(node(name), name + "-1", true);
                case 1 -> role(name, "rack-" + random.nextInt(3), random.nextInt(4));
                case 2 -> leaving(name);
                case 3 -> new LayoutChange.SetWantedReplicas(state.layout().replicas(), 1 + random.nextInt(5));
                default -> join(name);
            };
            state = next.apply(state) instanceof StateChange.Outcome.Changed done ? done.state() : state;
        }
        return state;
    }

    private static void assertNothingMovesTo(
            int away, SortedMap<PartitionId, List<Integer>> plan, ClusterState before) {
        plan.forEach((partition, target) -> {
            if (!before.layout().placementOf(partition.number()).isHeldBy(away)) {
                assertThat(target).doesNotContain(away);
            }
        });
    }

    /** Who leaves, has no capacity or has gone holds nothing. Who has no capacity does while others are too few. */
    private static void assertFits(ClusterState state) {
        long able = state.members().stream()
                .filter(member -> member.role().canHold())
                .count();
        if (able > 0) {
            for (int number = 1; number < state.nextNumber(); number++) {
                int each = number;
                boolean canHold = state.members().stream()
                        .filter(member -> member.number() == each)
                        .map(RegisteredMember::role)
                        .anyMatch(
                                role -> role.canHold() || (able < state.layout().replicas() && !role.leaving()));
                assertThat(canHold
                                || state.layout()
                                        .which((Placement placement) -> placement.isHeldBy(each))
                                        .isEmpty())
                        .as("member %d", number)
                        .isTrue();
            }
        }
    }
}
