package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The region of a node is the first letter of its name. */
class RegionChangeTest {
    private static Formation founded(String counts, String... names) {
        return new Formation(
                        "ab".repeat(16),
                        Bytes.wrap(new byte[32]),
                        Arrays.stream(names).map(NodeId::new).toList(),
                        Arrays.stream(names).map(name -> name + "-1").toList(),
                        16,
                        3)
                .in(
                        Arrays.stream(names).map(name -> name.substring(0, 1)).toList(),
                        counts.isEmpty() ? RegionReplicas.NONE : RegionReplicas.parse(counts));
    }

    private static StateChange join(String name) {
        return new MemberChange.Join(node(name), name + "-1", Optional.empty(), name.substring(0, 1));
    }

    private static StateChange name(String name, String region) {
        return new RegionChange.SetRegion(node(name), name + "-1", region);
    }

    private static StateChange counts(ClusterState state, String change) {
        return new RegionChange.SetCounts(state.regions().replicas(), RegionReplicas.parse(change));
    }

    private static String refusal(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Refused) change.apply(state)).sentence();
    }

    /** The regions of the replicas of each partition after all planned moves, such as "eeeuuu". */
    private static List<String> planned(ClusterState state) {
        SortedMap<PartitionId, List<Integer>> moves = LayoutPlan.of(state, _ -> true);
        return IntStream.range(0, state.layout().partitions())
                .mapToObj(number -> moves.getOrDefault(
                        new PartitionId(number),
                        Ints.asList(state.layout().placementOf(number).next())))
                .map(set -> set.stream().map(state.regions()::named).collect(Collectors.joining()))
                .distinct()
                .toList();
    }

    @Test
    void foundersBeginWithTheCountOfEachRegionAndNothingMoves() {
        ClusterState state = ClusterState.first(founded("u=2,e=3", "a1", "e1", "e2", "e3", "e4", "u1", "u2", "u3"));
        assertThat(LayoutPlan.of(state, _ -> true)).isEmpty();
        assertThat(planned(state)).containsExactly("uueee");
    }

    @Test
    void aPlainNumberHoldsForEachRegionAndReplicasDoNotSpill() {
        ClusterState state = ClusterState.first(founded("", "e1", "e2", "e3", "e4", "u1"));
        assertThat(state.regions().replicas()).hasToString("e=3,u=3");
        assertThat(planned(state)).containsExactly("eeeu");
        assertThat(state.possibleReplicas()).isEqualTo(4);
    }

    @Test
    void noClusterFormsWithACountForAnUnknownRegion() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> founded("e=3,mars=3", "e1", "u1"))
                .withMessageContaining("names the region mars");
    }

    @Test
    void aRunningClusterGetsRegionsWhenAllHoldersHaveOneAndNothingMovesUntilACountIsGiven() {
        ClusterState state = after(States.formedBy("e1", "e2", "e3"), name("e1", "e"), join("u1"), join("u2"));
        assertThat(state.regions().isOn()).isFalse();
        assertThat(LayoutPlan.of(state, _ -> true)).isEmpty();
        assertThat(refusal(state, counts(state, "e=3,u=2"))).contains("e2 holds partitions and has no region");

        state = after(state, name("e2", "e"), name("e3", "e"));
        assertThat(state.regions().replicas()).hasToString("e=3");
        assertThat(LayoutPlan.of(state, _ -> true)).isEmpty();
        assertThat(planned(after(state, counts(state, "u=2")))).containsExactly("eeeuu");
    }

    @Test
    void theCountZeroDrainsARegionButNotTheLast() {
        ClusterState state = ClusterState.first(founded("", "e1", "e2", "u1"));
        assertThat(planned(after(state, counts(state, "u=0")))).containsExactly("ee");
        assertThat(refusal(state, counts(state, "e=0,u=0"))).contains("at least one region");
    }

    @Test
    void wrongLayoutsAreRefused() {
        ClusterState state = after(ClusterState.first(founded("e=9", "e1", "e2")), join("u1"));
        assertThat(refusal(state, counts(state, "mars=1")))
                .contains("no member is in the region mars; the regions are e, u");
        assertThat(refusal(state, counts(state, "u=7"))).contains("at most 15");
        assertThat(refusal(state, name("e1", "u"))).contains("cannot change to the region u");
        assertThat(refusal(state, new LayoutChange.SetWantedReplicas(9, 3))).contains("as in e=9");
        assertThat(after(state, name("u1", "a")).regions().of(3)).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "eu", "eu=", "=3", "eu=3,", "eu=-1", "eu=10", "eu=3,eu=2", "e u=3", "eu=3=4"})
    void malformedCountsAreRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> RegionReplicas.parse(text));
    }

    @Test
    void aRemovalNeedsAMajorityOfTheOwnRegion() {
        ClusterState state = after(
                ClusterState.first(founded("", "e1", "e2", "e3", "u1", "u2", "u3")),
                new MemberChange.Remove(node("u1"), "u1-1"));
        assertThat(refusal(state, new MemberChange.Remove(node("u2"), "u2-1"))).contains("no majority");
        RegisteredMember cutOff = state.member(node("u3")).orElseThrow();
        assertThat(state.withoutMajorityAfter(
                        cutOff, number -> state.regions().of(number).equals("e")))
                .isEqualTo(16);
    }

    @Test
    void theStateKeepsItsRegionsOnDisk() throws MalformedException {
        ClusterState state = after(ClusterState.first(founded("u=1,e=2", "e1", "e2", "u1")), join("a1"));
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state))).isEqualTo(state);
    }

    @Test
    void theFirstCountsNameEveryRegionThatHoldsData() {
        ClusterState state = withoutTheUnnamedHolder();

        assertThat(refusal(state, counts(state, "u=1"))).contains("each region that holds data: e");
        assertThat(planned(after(state, counts(state, "e=2,u=1")))).containsExactly("eeu");
    }

    @Test
    void regionsTurnOnWhenThePartitionsOfTheLastUnnamedHolderHaveMoved() {
        ClusterState removed = after(
                States.formedBy("e1", "e2", "e3"),
                name("e1", "e"),
                new MemberChange.Remove(node("e3"), "e3-1"),
                name("e2", "e"));
        assertThat(removed.regions().isOn()).isFalse();
        assertThat(refusal(removed, counts(removed, "e=3"))).contains("e3 is gone");

        assertThat(after(moved(removed), name("e1", "e")).regions().replicas()).hasToString("e=3");
    }

    private static ClusterState withoutTheUnnamedHolder() {
        return moved(after(
                States.formedBy("e1", "e2", "e3"),
                name("e1", "e"),
                name("e2", "e"),
                join("u1"),
                new MemberChange.Remove(node("e3"), "e3-1")));
    }

    private static ClusterState moved(ClusterState before) {
        ClusterState state =
                after(before, new LayoutChange.Move(before.layout().version(), LayoutPlan.of(before, _ -> true)));
        while (state.layout().isMoving()) {
            state = after(
                    state,
                    new LayoutChange.Advance(
                            state.layout().version(), state.layout().which(Placement::isMoving)));
        }
        return state;
    }

    @Test
    void holdersInSeveralRegionsWaitForCountsOrForAMistypedNameToBeCorrected() {
        ClusterState state =
                after(States.formedBy("e1", "e2", "e3"), name("e1", "e"), name("e2", "e"), name("e3", "E"));
        assertThat(state.regions().isOn()).isFalse();
        assertThat(LayoutPlan.of(state, _ -> true)).isEmpty();
        assertThat(refusal(state, counts(state, "e=3"))).contains("each region that holds data: E, e");

        assertThat(after(state, name("e3", "e")).regions().replicas()).hasToString("e=3");
        assertThat(planned(after(state, counts(state, "e=2,E=0")))).containsExactly("ee");
    }

    @Test
    void aHolderThatNamesAnotherRegionIsToldHowToGetRidOfItsPartitions() {
        ClusterState state = States.withRegions("eu=3,us=1", "eu=4,us=1");

        assertThat(refusal(state, name("eu1", "ap"))).contains("capacity 0").doesNotContain("cluster replicas");
        assertThat(refusal(state, name("us1", "ap"))).contains("dotkv cluster replicas us=0");
    }

    @Test
    void aPlainNumberIsLoweredWhereAllRegionsTogetherWouldHaveTooManyReplicas() {
        assertThat(founded("", "a1", "b1", "c1", "d1", "e1").regions().replicas())
                .hasToString("a=3,b=3,c=3,d=3,e=3");
        assertThat(founded("", "a1", "b1", "c1", "d1", "e1", "f1").regions().replicas())
                .hasToString("a=2,b=2,c=2,d=2,e=2,f=2");
    }
}
