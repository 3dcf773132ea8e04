package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where commands run, and what they meet when that changes. The first home is n1. */
@Tag("simulation")
class HomeTest {

    private static final long HOLDER = 7;

    private enum Planted {
        NOTHING,
        NO_DRAIN,
        NO_CLOCKS
    }

    private Planted planted = Planted.NOTHING;
    private boolean isN2Deaf;
    private long runs;

    /** At ONE, commands run in no epoch, so only the move itself keeps them in order. */
    private Consistency level = Consistency.QUORUM;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup) {
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(HomeCall.Drain.class, call -> planted == Planted.NO_DRAIN ? done(true) : real.call(call))
                        .on(
                                Requests.Clocks.class,
                                call -> planted == Planted.NO_CLOCKS && !caller.equals(node)
                                        ? done(List.of())
                                        : real.call(call))
                        .on(
                                Requests.Apply.class,
                                call -> isN2Deaf && node.name().equals("n2")
                                        ? done(new Confirmation(call.placement(), 0))
                                        : real.call(call));
            }
        }));
        c.commanded("k");
        c.pass(35 * SECOND);
    }

    private static <T> CompletionStage<Outcome<T>> done(T value) {
        return CompletableFuture.completedFuture(Outcome.done(value));
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @Test
    void withMoreNodesThanReplicasThereIsNoHome() {
        start(SimulatedCluster.Setup.of(4));

        assertThat(c.nodes()).allSatisfy(node -> assertThat(homeAt(node)).isEmpty());
    }

    @Test
    void eachRegionHasItsOwnHome() {
        start(SimulatedCluster.Setup.ofRegions("eu=2,us=2"));

        assertThat(c.await(c.node("us2").replication().home().take())).isTrue();
        c.pass(SECOND);

        assertThat(homes()).containsExactly("eu1", "eu1", "us2", "us2");
        assertThat(c.node("eu1").replication().home().current(Consistency.QUORUM))
                .isEmpty();
    }

    @Test
    void withRegionsTheHomeDoesNotFollowTheClients() {
        start(SimulatedCluster.Setup.ofRegions("eu=2,us=1"));

        load(20, 0, 6, 0);

        assertThat(homes()).containsExactly("eu1", "eu1", "us1");
    }

    @Test
    void theHomeFollowsTheClientsAtMostOnceAMinute() {
        start(SimulatedCluster.Setup.of(3));

        load(15, 4, 6, 4);
        assertThat(homes()).containsOnly("n1");
        load(20, 1, 6, 1);
        assertThat(homes()).containsOnly("n2");
        load(40, 0, 0, 6);
        assertThat(homes()).containsOnly("n2");
        load(30, 0, 0, 6);
        assertThat(homes()).containsOnly("n3");
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "ONE"})
    void incrementsThroughAllNodesGiveEachNumberOnceWhileTheHomeMoves(Consistency asked) {
        level = asked;
        start(SimulatedCluster.Setup.of(3));

        List<Reply> replies = incrementsDuringMoves();

        assertThat(replies)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, replies.size())
                        .mapToObj(Reply::of)
                        .toList());
    }

    @Test
    void aMoveWithoutADrainIsFound() {
        start(SimulatedCluster.Setup.of(3));
        level = Consistency.ONE;
        planted = Planted.NO_DRAIN;

        List<Reply> replies = incrementsDuringMoves();

        assertThat(replies.stream().distinct().count()).isLessThan(replies.size());
    }

    private List<Reply> incrementsDuringMoves() {
        List<CompletionStage<Reply>> replies = new ArrayList<>();
        for (String next : List.of("n2", "n3", "n1")) {
            CompletableFuture<Boolean> moved =
                    c.node(next).replication().home().take().toCompletableFuture();
            for (int after = 0; after < 20; after += moved.isDone() ? 1 : 0) {
                c.nodes().forEach(node -> replies.add(begin(node, 0, "incr")));
                c.pass(MILLI);
            }
            assertThat(moved).isCompletedWithValue(true);
            replies.forEach(c::await);
            c.pass(SECOND);
        }
        return replies.stream().map(c::await).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatLacksAWriteDoesNotBecomeTheHomeUnlessTheClocksAreIgnored(boolean areIgnored) {
        start(SimulatedCluster.Setup.of(3));
        level = Consistency.ONE;
        planted = areIgnored ? Planted.NO_CLOCKS : Planted.NOTHING;
        isN2Deaf = true;
        assertThat(run("n1", 0, "incr")).isEqualTo(Reply.of(1));
        isN2Deaf = false;

        c.await(c.node("n2").replication().home().take());
        c.pass(20 * MILLI);

        assertThat(run("n2", 0, "incr")).isEqualTo(Reply.of(areIgnored ? 1 : 2));
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "ONE"})
    void aProgramEndsAtTheOldHomeBeforeAnyCommandRunsAtTheNewOne(Consistency asked) {
        level = asked;
        start(SimulatedCluster.Setup.of(3));
        assertThat(run("n3", HOLDER, "get")).isEqualTo(Reply.NIL);
        CompletionStage<Boolean> moved = c.node("n2").replication().home().take();
        c.pass(100 * MILLI);
        CompletionStage<Reply> later = begin(c.node("n2"), 0, "incr");
        c.pass(100 * MILLI);

        assertThat(run("n3", HOLDER, "set 10")).isEqualTo(Reply.OK);
        run("n3", HOLDER, "RELEASE");

        assertThat(c.await(moved)).isTrue();
        assertThat(c.await(later)).isEqualTo(Reply.of(11));
    }

    @Test
    void theLayoutPrefersAnotherHomeAtOnceAndTheEpochFollowsAfterTheProgram() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", HOLDER, "ACQUIRE");

        assertThat(c.await(c.node("n2").replication().home().take())).isTrue();
        assertThat(homes()).containsOnly("n1");

        run("n1", HOLDER, "RELEASE");
        load(10, 0, 0, 1);
        assertThat(homes()).containsOnly("n2");
    }

    @Test
    void nodesWithoutCommandsNameTheHomeInForceAndATakeoverLeavesTheLayoutAlone() {
        start(SimulatedCluster.Setup.of(3));
        c.node("n1").kill();
        load(6, 0, 1, 0);
        c.pass(3 * SECOND);
        c.node("n1").start();
        c.pass(15 * SECOND);

        assertThat(homes()).containsOnly("n2");
        assertThat(c.node("n3").agreed().layout().homes()).isEmpty();

        load(3, 0, 1, 0);
        assertThat(homes()).containsOnly("n1");
    }

    @Test
    void atOneALongProgramKeepsTheHomeWhereItIsAndCommandsGoOn() {
        level = Consistency.ONE;
        start(SimulatedCluster.Setup.of(3));
        run("n1", HOLDER, "ACQUIRE");

        assertThat(c.await(c.node("n2").replication().home().take())).isFalse();
        run("n1", HOLDER, "RELEASE");

        assertThat(within(SECOND, begin(c.node("n3"), 0, "incr"))).isEqualTo(Reply.of(1));
        assertThat(homes()).containsOnly("n1");
    }

    @Test
    void aCommandLeavesAHomeThatHangsAndThatHomeKnowsItWhenItWakes() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", 0, "set 5");
        long wakesNanos = c.nowNanos() + 2 * SECOND;
        c.node("n1").pause(2 * SECOND);

        assertThat(within(1_600 * MILLI, begin(c.node("n3"), 0, "incr"))).isEqualTo(Reply.of(6));
        c.pass(wakesNanos - c.nowNanos() - MILLI);

        assertThat(run("n1", 0, "get")).isEqualTo(Reply.text("6"));
        c.settle();
        assertThat(run("n2", 0, "get")).isEqualTo(Reply.text("6"));
    }

    @Test
    void aPopWaitsForAHomeThatHangsInsteadOfRunningTwice() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", 0, "rpush a b");
        c.node("n1").pause(2 * SECOND);

        assertThat(run("n2", 0, "lpop")).isEqualTo(Reply.text("a"));
        c.settle();

        assertThat(run("n2", 0, "llen")).isEqualTo(Reply.of(1));
    }

    @Test
    void atOneTheNodeThatStandsInForADeadHomeStaysTheHome() {
        level = Consistency.ONE;
        start(SimulatedCluster.Setup.of(3));
        c.node("n1").kill();

        assertThat(within(SECOND, begin(c.node("n2"), 0, "incr"))).isEqualTo(Reply.of(1));
        load(5, 0, 1, 0);
        c.node("n1").start();
        c.pass(10 * SECOND);

        assertThat(homes()).containsOnly("n2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aNodeThatWasCutOffDoesNotTakeTheHomeWhenTheCutEnds(String alone) {
        start(SimulatedCluster.Setup.of(3));
        c.cut(alone, "n1", alone.equals("n2") ? "n3" : "n2");
        load(20, 0, 1, 1);

        c.heal();
        load(10, 0, 1, 1);

        assertThat(homes()).containsOnly("n1");
    }

    @Test
    void aNodeThatDoesNotReachAHealthyHomeLeavesTheLayoutAlone() {
        start(SimulatedCluster.Setup.of(3));
        c.cut("n1", "n2");

        load(30, 6, 6, 0);

        assertThat(c.node("n3").agreed().layout().homes()).isEmpty();
    }

    /** Sends so many reads a second through each node. */
    private void load(int seconds, int... rates) {
        for (int second = 0; second < seconds; second++) {
            for (int node = 0; node < rates.length; node++) {
                for (int sent = 0; sent < rates[node]; sent++) {
                    var _ = begin(c.nodes().get(node), 0, "get");
                }
            }
            c.pass(SECOND);
        }
    }

    private Reply within(long nanos, CompletionStage<Reply> command) {
        long beganNanos = c.nowNanos();
        Reply reply = c.await(command);
        assertThat(c.nowNanos() - beganNanos).isLessThanOrEqualTo(nanos);
        return reply;
    }

    /** Asks twice, because a node without commands answers from its last look. */
    private List<String> homes() {
        c.nodes().forEach(this::homeAt);
        c.pass(250 * MILLI);
        return c.nodes().stream().map(node -> homeAt(node).orElseThrow().name()).toList();
    }

    private Optional<NodeId> homeAt(ScriptedNode node) {
        return node.replication().home().current(level == Consistency.ONE ? level : Consistency.DEFAULT);
    }

    private Reply run(String node, long holder, String line) {
        return c.await(begin(c.node(node), holder, line));
    }

    /** A line is an action on the latch, or has a verb and the words after the key. */
    private CompletionStage<Reply> begin(ScriptedNode node, long holder, String line) {
        String[] words = line.split(" ", -1);
        KeyRequest command = line.matches("[A-Z]+")
                ? new LatchRequest(LatchRequest.Action.valueOf(line), Key.of("k"))
                : Command.of(
                        Verbs.named(words[0]),
                        Key.of("k"),
                        Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        return node.replication()
                .run(new RunCommands(
                        List.of(command), level, new CommandId(++runs, 0), holder, false, node.deadlineNanos()))
                .thenApply(result -> result.flatMap(List::getFirst))
                .thenApply(result -> result instanceof Result.Done<Executed>(Executed done)
                        ? done.reply()
                        : new Reply.Failed(result.toString()));
    }
}
