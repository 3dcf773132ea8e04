package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.acceptor;
import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.boot;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.leaving;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.StateChange.Outcome.Changed;
import io.dotkv.cluster.api.state.StateChange.Outcome.Refused;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.testkit.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class StateChangeTest {
    private static final ClusterState ABC = formedBy("a", "b", "c");
    private static final StateChange REPLACE_A = new MemberChange.Join(node("a"), "a-2", Optional.of("a-1"));

    private static final MemberRole LARGE = new MemberRole("rack-1", 5, false);

    private static int answer(StateChange change, ClusterState state) {
        return ((Changed) change.apply(state)).answer();
    }

    private static StateChange joinAs(String name, String instance) {
        return new MemberChange.Join(node(name), instance, Optional.empty());
    }

    private static StateChange remove(String name) {
        return new MemberChange.Remove(node(name), name + "-1");
    }

    private static StateChange setRole(String name, MemberRole role) {
        return new MemberChange.SetRole(node(name), name + "-1", role);
    }

    static Stream<Arguments> refusals() {
        ClusterState replaced = after(ABC, REPLACE_A);
        ClusterState removed = after(ABC, remove("b"));
        ClusterState left = after(ABC, new MemberChange.Leave(node("b"), "b-1"));
        ClusterState changing = after(ABC, join("d"), new AcceptorChange.Add(acceptor("d")));
        return Stream.of(
                Arguments.of(joinAs("a", "a-2"), ABC, Refusal.NAME_TAKEN, "another name"),
                Arguments.of(joinAs("a", "a-1"), replaced, Refusal.NAME_TAKEN, "a-2"),
                Arguments.of(boot("a", 0, 7), replaced, Refusal.OTHER_INSTANCE, "a-2"),
                Arguments.of(remove("a"), replaced, Refusal.OTHER_INSTANCE, "a-2"),
                Arguments.of(setRole("a", LARGE), replaced, Refusal.OTHER_INSTANCE, "a-2"),
                Arguments.of(setRole("b", LARGE), removed, Refusal.DEPARTED, "was removed from the cluster"),
                Arguments.of(setRole("z", LARGE), ABC, Refusal.NOT_A_MEMBER, "joins first"),
                Arguments.of(leaving("a"), replaced, Refusal.OTHER_INSTANCE, "a-2"),
                Arguments.of(leaving("b"), removed, Refusal.DEPARTED, "was removed from the cluster"),
                Arguments.of(boot("a", 0, 7), after(ABC, boot("a", 0, 8)), Refusal.STALE, "is in boot 1"),
                Arguments.of(boot("z", 0, 1), ABC, Refusal.NOT_A_MEMBER, "joins first"),
                Arguments.of(join("b"), removed, Refusal.DEPARTED, "was removed from the cluster and cannot come back"),
                Arguments.of(boot("b", 0, 1), removed, Refusal.DEPARTED, "move its data folder away"),
                Arguments.of(joinAs("b", "b-2"), removed, Refusal.STILL_PLACED, "is still in the layout"),
                Arguments.of(join("b"), left, Refusal.DEPARTED, "left the cluster"),
                Arguments.of(remove("a"), formedBy("a"), Refusal.LAST, "last member"),
                Arguments.of(new AcceptorChange.Drop(acceptor("b")), changing, Refusal.BUSY, "waits"),
                Arguments.of(new AcceptorChange.Add(acceptor("d")), ABC, Refusal.NOT_A_MEMBER, "cannot be an acceptor"),
                Arguments.of(new AcceptorChange.Drop(acceptor("a")), formedBy("a"), Refusal.LAST, "last acceptor"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void whatCannotTakeEffectIsRefusedWithASentence(StateChange change, ClusterState state, Refusal why, String part) {
        assertThat(change.apply(state)).isInstanceOfSatisfying(Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(why);
            assertThat(refused.sentence()).contains(part);
        });
    }

    @Test
    void theFirstStateNumbersTheFoundersInTheirOrder() {
        assertThat(ABC.members()).extracting(RegisteredMember::number).containsExactly(1, 2, 3);
        assertThat(ABC.acceptors().present()).containsExactly(acceptor("a"), acceptor("b"), acceptor("c"));
        assertThat(ABC.layout().placementOf(1)).isEqualTo(Placement.stable(1, 2, 3, 1));
    }

    @Test
    void atMostSevenFoundersAreAcceptors() {
        assertThat(formedBy("a", "b", "c", "d", "e", "f", "g", "h", "i")
                        .acceptors()
                        .present())
                .hasSize(7)
                .doesNotContain(acceptor("h"));
    }

    @Test
    void aNodeThatJoinsGetsTheNextNumberAndTheSameAgainWhenItAsksAgain() {
        assertThat(answer(join("d"), ABC)).isEqualTo(4);
        assertThat(answer(join("d"), after(ABC, join("d"), join("e")))).isEqualTo(4);
    }

    @Test
    void anotherNodeOfTheSameNameJoinsWhenItSaysWhomItReplaces() {
        assertThat(answer(REPLACE_A, ABC)).isEqualTo(1);
        assertThat(after(ABC, REPLACE_A).member(node("a")).orElseThrow().instance())
                .isEqualTo("a-2");
    }

    @Test
    void everyProcessGetsABootOfItsOwnAndTheSameHoweverOftenItAsks() {
        assertThat(answer(boot("a", 0, 7), ABC)).isEqualTo(1);
        ClusterState booted = after(ABC, boot("a", 0, 7));
        assertThat(boot("a", 0, 7).apply(booted)).isEqualTo(new Changed(booted, 1));
        assertThat(answer(boot("a", 1, 8), booted)).isEqualTo(2);
    }

    @Test
    void aBootKeepsTheLifeAndTheStorageItWasTakenFor() {
        RegisteredMember member = after(ABC, boot("b", 0, 7)).member(node("b")).orElseThrow();
        assertThat(member)
                .isEqualTo(new RegisteredMember(
                        node("b"),
                        2,
                        "b-1",
                        1,
                        7,
                        0,
                        "storage of b",
                        MemberRole.USUAL,
                        MemberRole.USUAL,
                        0,
                        BootReserve.NONE));
    }

    @Test
    void aRoleStaysWithTheMemberWhateverProcessOrDiskItHas() {
        ClusterState state = after(ABC, setRole("a", LARGE), boot("a", 0, 7), REPLACE_A);
        assertThat(state.member(node("a")).orElseThrow().role()).isEqualTo(LARGE);
        assertThat(state.layout()).as("moves are planned later").isEqualTo(ABC.layout());
    }

    @Test
    void whoLeavesAndItsZoneAndCapacityAreChangedApart() {
        ClusterState state = after(ABC, leaving("a"), setRole("a", LARGE));
        assertThat(state.member(node("a")).orElseThrow().role()).isEqualTo(LARGE.leaving(true));
        StateChange stays = new MemberChange.SetLeaving(node("a"), "a-1", false);
        assertThat(after(state, stays).member(node("a")).orElseThrow().role()).isEqualTo(LARGE);
    }

    @Test
    void whoComesAgainWithAnotherDiskIsAnotherNodeAndNoNumberIsGivenTwice() {
        ClusterState state = after(ABC, join("d"), remove("d"));
        assertThat(answer(joinAs("d", "d-2"), state)).isEqualTo(5);
    }

    @Test
    void acceptorsAreChangedInTwoStepsAndOneChangeWaitsForTheOther() {
        ClusterState state = after(ABC, join("d"), new AcceptorChange.Replace(acceptor("a"), acceptor("d")));
        assertThat(state.acceptors().present()).containsExactly(acceptor("b"), acceptor("c"), acceptor("d"));
        assertThat(state.acceptors().former()).isEqualTo(ABC.acceptors().present());
        assertThat(after(state, new AcceptorChange.EndHandover()).acceptors())
                .isEqualTo(new Acceptors(state.acceptors().present(), List.of()));
    }

    @Test
    void whatTookEffectOnceChangesNothingWhenItIsAppliedAgain() {
        Seeds.run(2_000, random -> {
            ClusterState state = States.random(random);
            for (StateChange change : List.of(
                    join("e"),
                    boot(
                            "a",
                            state.member(node("a")).map(RegisteredMember::boot).orElse(0),
                            99),
                    new MemberChange.Leave(node("b"), "b-1"),
                    new MemberChange.Remove(node("c"), "c-1"),
                    setRole("a", LARGE),
                    leaving("a"),
                    new AcceptorChange.Add(acceptor("d")),
                    new AcceptorChange.Replace(acceptor("a"), acceptor("d")),
                    new AcceptorChange.Replace(acceptor("b"), acceptor("b")),
                    new AcceptorChange.Drop(acceptor("a")),
                    new AcceptorChange.EndHandover())) {
                if (change.apply(state) instanceof Changed once) {
                    assertThat(change.apply(once.state())).isEqualTo(once);
                    assertThat(once.state().version() - state.version()).isBetween(0L, 1L);
                }
            }
        });
    }
}
