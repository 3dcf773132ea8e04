package io.dotkv.simulation.unbatched;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A partition has one home at a time. With three nodes, the first home is n1. */
@Tag("simulation")
class UnbatchedFenceTest {

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** The epochs of one coordinator bind nobody else. */
        NO_EPOCHS,
        /** A reply does not wait for the writes that its command has seen. */
        NO_WAIT_FOR_SEEN,
        /** A home runs the commands of any epoch, and does not settle retries first. */
        NO_GATE,
        /** Replicas take the deltas of any epoch. */
        UNFENCED_DELTAS,
        /** A command at n1 gets its time only after its wait. */
        LATE_TIME,
        /** A home is not told that the former one may have run the command. */
        UNMARKED_REPEAT
    }

    private Planted planted = Planted.NOTHING;
    private String deaf = "";
    private boolean losesDeltas;
    private Runnable afterPull = () -> {};

    /** The other nodes find no replica at n1, which does not notice that. */
    private boolean isN1Missed;

    private boolean hasN1StoodStill;
    private long runs;
    private long longestNanos;
    private final List<Requests.Apply> deltas = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final Set<String> drawing = new TreeSet<>();
    private final Map<String, Outcome<HomeCall.PollAnswer>> answersToN1 = new TreeMap<>();

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup, Planted fault) {
        planted = fault;
        c = SimulatedCluster.of(setup.with(new Format7() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                Storage tampered = tampered(node.name(), misinformed(node.name(), real));
                return new TamperedStorage(tampered)
                        .on(
                                HomeCall.Poll.class,
                                call -> caller.name().equals("n1")
                                        ? pollOfN1(node.name(), call, tampered)
                                        : isN1Missed && node.name().equals("n1") ? absent(call) : tampered.call(call));
            }
        }));
        c.commanded("k");
        c.pass(35 * SECOND);
    }

    private void start(int nodes) {
        start(SimulatedCluster.Setup.of(nodes), Planted.NOTHING);
    }

    private CompletionStage<Outcome<HomeCall.PollAnswer>> pollOfN1(String node, HomeCall.Poll call, Storage real) {
        return hasN1StoodStill
                ? CompletableFuture.completedFuture(Objects.requireNonNull(answersToN1.get(node)))
                : real.call(call).whenComplete((answer, _) -> answersToN1.put(node, answer));
    }

    static CompletionStage<Outcome<HomeCall.PollAnswer>> absent(HomeCall.Poll call) {
        return CompletableFuture.completedFuture(Outcome.done(new HomeCall.PollAnswer(
                Collections.nCopies(call.requests().size(), HomePromise.ABSENT), List.of(), false, 0)));
    }

    private static Requests.Execute unmarked(Requests.Execute call) {
        Requests.Execute.Mode mode = call.mode();
        Set<Requests.Execute.Option> options =
                Sets.difference(mode.options(), Set.of(Requests.Execute.Option.HAS_ASKED));
        return new Requests.Execute(
                call.placement(),
                call.requests(),
                call.id(),
                call.holder(),
                call.instantMillis(),
                new Requests.Execute.Mode(mode.retries(), mode.durability(), options, mode.epoch()),
                call.deadlineNanos(),
                call.onStaged(),
                call.ticket());
    }

    /** Plants the faults that only change, delay or leave out a call. */
    private Storage misinformed(String node, Storage real) {
        return new TamperedStorage(real)
                .on(
                        Requests.Apply.class,
                        call -> real.call(
                                planted == Planted.UNFENCED_DELTAS
                                        ? new Requests.Apply(
                                                call.placement(), call.delta(), call.requestId(), call.deadlineNanos())
                                        : call))
                .on(
                        Requests.Execute.class,
                        call -> planted == Planted.LATE_TIME && node.equals("n1")
                                ? CompletableFuture.supplyAsync(
                                                () -> call,
                                                task -> c.node(node)
                                                        .machine()
                                                        .endpoint()
                                                        .scheduler()
                                                        .schedule(task, 3 * SECOND))
                                        .thenCompose(real::call)
                                : real.call(planted == Planted.UNMARKED_REPEAT ? unmarked(call) : call));
    }

    private Storage tampered(String node, Storage real) {
        Storage inner = new TamperedStorage(real)
                .on(
                        HomeCall.AwaitConfirmed.class,
                        call -> planted == Planted.NO_WAIT_FOR_SEEN
                                ? CompletableFuture.completedFuture(Outcome.done(true))
                                : real.call(call))
                .on(
                        Requests.Execute.class,
                        call -> real.call(
                                planted == Planted.NO_GATE
                                        ? new Requests.Execute(
                                                call.placement(),
                                                call.requests(),
                                                call.id(),
                                                call.holder(),
                                                0,
                                                call.mode().in(HomeEpoch.NONE),
                                                call.deadlineNanos())
                                        : call))
                .on(
                        Requests.Absorb.class,
                        call -> node.equals(deaf) || losesDeltas
                                ? CompletableFuture.completedFuture(Outcome.done(0))
                                : real.call(call).whenComplete((_, _) -> {
                                    if (node.equals("n2") && call.message() instanceof PullMessage.Rows) {
                                        afterPull.run();
                                    }
                                }))
                .on(Requests.Apply.class, call -> {
                    deltas.add(call);
                    return node.equals(deaf) || losesDeltas
                            ? CompletableFuture.completedFuture(Outcome.unknown("it was lost"))
                            : real.call(call);
                });
        return planted == Planted.NO_EPOCHS ? PrivateEpochs.at(inner) : inner;
    }

    @AfterEach
    void nothingIsViolated() {
        planted = Planted.NOTHING;
        isN1Missed = false;
        hasN1StoodStill = false;
        deaf = "";
        drawing.clear();
        afterPull = () -> {};
        c.close();
    }

    @ParameterizedTest
    @CsvSource({"3,NOTHING", "3,NO_EPOCHS"})
    void aPartialCutGivesNoNumberTwiceAndAllNodesGoOn(int nodes, Planted fault) {
        start(SimulatedCluster.Setup.of(nodes), fault);
        String home = homeOfKey();
        drawThroughAllBut("");

        c.cut(
                home,
                c.holdersOf("k").stream()
                        .filter(each -> !each.equals(home))
                        .findFirst()
                        .orElseThrow());
        c.pass(15 * SECOND);

        assertThat(hasDuplicates()).isEqualTo(fault != Planted.NOTHING);
        assertThat(longestNanos).isLessThan(3 * SECOND);
        assertThat(c.node(home).replication().home().changes().handovers())
                .isLessThanOrEqualTo(2 * SimulatedCluster.PARTITIONS);
    }

    @ParameterizedTest
    @CsvSource({"3,stop,300", "5,kill,1000", "3,hang,2000"})
    void theClientsOfOtherNodesOnlyWait(int nodes, String fault, int millis) {
        start(nodes);
        ScriptedNode home = c.node(homeOfKey());
        drawThroughAllBut(home.name());

        switch (fault) {
            case "stop" -> home.stop();
            case "kill" -> home.kill();
            default -> home.pause(4 * SECOND);
        }
        c.pass(5 * SECOND);
        if (!fault.equals("hang")) {
            home.start();
        }
        c.pass(13 * SECOND);

        assertThat(replies).filteredOn(Reply.Failed.class::isInstance).isEmpty();
        assertThat(hasDuplicates()).isFalse();
        assertThat(longestNanos).isLessThan(millis * MILLI);
        CommandHome.Changes changes =
                c.node(drawing.iterator().next()).replication().home().changes();
        assertThat(changes.takeovers() == 0).isEqualTo(fault.equals("stop"));
    }

    @Test
    void aPopAtAHomeThatHangsEndsWithTheTakeoverAndIsNotRepeated() {
        start(3);
        run("n2", "rpush a b");
        c.node("n1").pause(6 * SECOND);
        long beganNanos = c.nowNanos();

        assertThat(run("n2", "lpop")).asString().contains("Unknown", "was replaced");
        assertThat(c.nowNanos() - beganNanos).isLessThan(2 * SECOND);
        c.pass(6 * SECOND);
        assertThat(run("n2", "llen")).isEqualTo(Reply.of(2));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "UNFENCED_DELTAS"})
    void aHomeThatReliesOnAnEndedLeaseGetsNoWriteAcknowledged(Planted fault) {
        drawOneAndMissTheHome();
        hasN1StoodStill = true;
        planted = fault;
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));

        assertThat(run("n1", "incr").equals(Reply.of(2))).isEqualTo(fault != Planted.NOTHING);
    }

    private void drawOneAndMissTheHome() {
        start(3);
        assertThat(run("n1", "incr")).isEqualTo(Reply.of(1));
        c.pass(20 * MILLI);
        isN1Missed = true;
        deaf = "n1";
    }

    @Test
    void aReplicaConfirmsNoDeltaOfAHomeThatWasReplaced() {
        start(3);
        run("n1", "incr");
        Requests.Apply old = deltas.getLast();
        c.node("n1").kill();
        run("n2", "incr");

        Outcome<Confirmation> outcome = c.await(c.node("n3")
                .machine()
                .storage()
                .call(new Requests.Apply(
                        old.placement(),
                        old.delta(),
                        old.requestId(),
                        c.node("n3").deadlineNanos(),
                        old.epoch())));

        assertThat(outcome.trouble()).contains("was replaced");
    }

    @ParameterizedTest
    @CsvSource({"get, NOTHING", "set 2 nx, NOTHING", "get, NO_WAIT_FOR_SEEN", "set 2 nx, NO_WAIT_FOR_SEEN"})
    void noReplyShowsAWriteThatOnlyTheHomeHas(String line, Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        leaveAtTheHome("n1", "set 1");
        CompletionStage<Reply> reply = begin("n2", line, null);
        c.pass(50 * MILLI);
        c.node("n1").kill();
        losesDeltas = false;

        assertThat(c.await(reply).equals(line.equals("get") ? Reply.NIL : Reply.OK))
                .isEqualTo(fault == Planted.NOTHING);
    }

    @Test
    void aWriteWhoseCoordinatorHasFailedHoldsUpItsKeyOnlyUntilItIsPulled() {
        start(3);
        leaveAtTheHome("n3", "set 1");
        c.node("n3").kill();
        losesDeltas = false;
        long beganNanos = c.nowNanos();

        assertThat(run("n2", "get")).isEqualTo(Reply.text("1"));
        assertThat(c.node("n2").has("k")).containsExactly("1");
        assertThat(c.nowNanos() - beganNanos).isLessThan(SECOND);
    }

    /** The delta of the second increment has the sum of both, but not the write id of the first. */
    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "UNMARKED_REPEAT"})
    void anIncrementIsNotRepeatedIfALaterOneHasBroughtItsAmount(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n3", "get");
        run("n2", "get");
        c.cutOneWay("n1", "n2");
        CompletionStage<Reply> first = begin("n2", "incr", null);
        c.pass(20 * MILLI);
        assertThat(run("n3", "incr")).isEqualTo(Reply.of(2));
        c.node("n1").kill();

        assertThat(c.await(first).toString().contains("Unknown")).isEqualTo(fault == Planted.NOTHING);
        assertThat(run("n3", "incr")).isEqualTo(Reply.of(fault == Planted.NOTHING ? 3 : 4));
    }

    private void leaveAtTheHome(String coordinator, String line) {
        run("n2", "get");
        run(coordinator, "get");
        losesDeltas = true;
        var _ = begin(coordinator, line, null);
        c.pass(20 * MILLI);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_GATE"})
    void theFirstAttemptOfARepeatedIncrementIsNeverSeenBesideTheSecond(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n2", "incr");
        c.cutOneWay("n1", "n2");
        c.cutOneWay("n1", "n3");
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));
        drawThroughAllBut("n1");

        // The upkeep may cancel the first attempt a moment after it has arrived.
        afterPull = () -> {
            var _ = begin("n2", "incr", null).thenAccept(replies::add);
        };
        c.heal();
        c.pass(4 * SECOND);

        assertThat(hasDuplicates()).isEqualTo(fault != Planted.NOTHING);
    }

    @Test
    void aRepeatedIncrementIsNeverReadTwiceAndDoesNotSurviveAReset() {
        start(3);
        run("n2", "incr");
        c.cutOneWay("n1", "n2");
        c.cutOneWay("n1", "n3");
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));
        run("n2", "set 100");

        c.heal();
        for (int read = 0; read < 300; read++) {
            assertThat(run("n2", "get")).isEqualTo(Reply.text("100"));
            c.pass(20 * MILLI);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "set mine nx, NOTHING",
        "set mine nx px 600000, NOTHING",
        "setnx mine, NOTHING",
        "set mine nx, UNMARKED_REPEAT"
    })
    void aLockThatOnlyTheFirstAttemptOfACommandHasWonNeverAppears(String line, Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n1", "set theirs");
        leaveAtTheHome("n1", "del");
        c.cutOneWay("n1", "n2");
        c.cutOneWay("n1", "n3");
        losesDeltas = false;
        assertThat(run("n2", line)).isIn(Reply.NIL, Reply.of(0));
        assertThat(c.node("n1").has("k")).containsExactly("mine");
        run("n2", "del");

        c.heal();
        for (int read = 0; read < 300; read++) {
            replies.add(run("n2", "get"));
            c.pass(20 * MILLI);
        }
        assertThat(replies).containsOnly(Reply.NIL, fault == Planted.NOTHING ? Reply.NIL : Reply.text("mine"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "LATE_TIME"})
    void aCommandThatHasWaitedAtAReplacedHomeDoesNotTakeALockFromItsOwner(Planted fault) {
        start(3);
        run("n2", "get");
        assertThat(c.await(begin("n1", "get", new ProgramEpochs()))).isEqualTo(Reply.NIL);
        planted = fault;
        var _ = begin("n1", "set late nx", null);
        c.cut("n1", "n2", "n3");
        assertThat(run("n2", "set owner nx")).isEqualTo(Reply.OK);
        assertThat(c.node("n1").has("k")).isEmpty();
        c.pass(3 * SECOND);
        assertThat(c.node("n1").has("k")).containsExactly("late");
        planted = Planted.NOTHING;

        c.heal();
        c.settle();

        assertThat(run("n2", "get")).isEqualTo(Reply.text(fault == Planted.NOTHING ? "owner" : "late"));
    }

    /** The node that issues the dot of the next write. */
    private String homeOfKey() {
        replies.add(run("n1", "incr"));
        int number = deltas.reversed().stream()
                .filter(each -> !each.requestId().isEmpty() || !each.epoch().isNone())
                .findFirst()
                .orElseThrow()
                .delta()
                .events()
                .getFirst()
                .actor()
                .node();
        return c.layout().named(new int[] {number}).getFirst().name();
    }

    private void drawThroughAllBut(String left) {
        c.nodes().stream()
                .map(ScriptedNode::name)
                .filter(name -> !name.equals(left))
                .forEach(this::drawThrough);
        c.pass(SECOND);
    }

    private void drawThrough(String node) {
        drawing.add(node);
        draw(node);
    }

    private void draw(String node) {
        if (drawing.contains(node)) {
            long beganNanos = c.nowNanos();
            var _ = begin(node, "incr", null).thenAccept(reply -> {
                replies.add(reply);
                longestNanos = Math.max(longestNanos, c.nowNanos() - beganNanos);
                c.node(node).machine().endpoint().scheduler().schedule(() -> draw(node), 15 * MILLI);
            });
        }
    }

    private boolean hasDuplicates() {
        List<Reply> numbers =
                replies.stream().filter(Reply.Int.class::isInstance).toList();
        assertThat(numbers).hasSizeGreaterThan(50);
        return numbers.stream().distinct().count() < numbers.size();
    }

    private Reply run(String node, String line) {
        return c.await(begin(node, line, null));
    }

    /** A line has a verb, and the words after the key. */
    private CompletionStage<Reply> begin(String node, String line, @Nullable ProgramEpochs epochs) {
        String[] words = line.split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                Key.of("k"),
                Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        return c.node(node)
                .replication()
                .run(new RunCommands(
                        List.of(command),
                        Consistency.DEFAULT,
                        new CommandId(++runs, 0),
                        epochs == null ? 0 : 7,
                        0,
                        null,
                        false,
                        false,
                        c.node(node).deadlineNanos(),
                        epochs,
                        true))
                .thenApply(result -> result.flatMap(List::getFirst))
                .thenApply(result -> result instanceof Result.Done<Executed>(Executed done)
                        ? done.reply()
                        : new Reply.Failed(result.toString()));
    }
}
