package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Refusal;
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
import org.junit.jupiter.params.provider.ValueSource;

/** A partition has one home at a time. With three nodes, the first home is n1. */
@Tag("simulation")
class FenceTest {

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** Replicas grant leases, but do not keep them. */
        NO_LEASES,
        /** A batch counts as held by the replicas that have lost or refused it. */
        NO_MAJORITY,
        /** All replicas seem to have the same events. */
        NO_CATCH_UP,
        /** A home answers the reads of any epoch. */
        NO_GATE,
        /** A storage that stops does not say so. */
        NO_HANDOVER,
        /** The polls of n1 get the last answers again, as if its lease never ended. */
        ENDLESS_LEASE,
        /** The same only for the answers of n3, as if that node had read its promise from an old disk. */
        OLD_PROMISE,
        /** A program forgets the epochs of its earlier commands. */
        FORGOTTEN_EPOCHS,
        /** A replica that is too busy to answer a poll is taken for gone. */
        SLOW_IS_GONE,
        /** A new home gets no receipts. */
        NO_RECEIPTS
    }

    private Planted planted = Planted.NOTHING;
    private String deaf = "";
    private boolean losesDeltas;
    /** The other nodes find no replica at n1, which does not notice that. */
    private boolean isN1Missed;

    /** What becomes of the polls at n1 while that is overloaded. */
    private @Nullable CompletionStage<Outcome<HomeCall.PollAnswer>> slowAnswer;

    private boolean hasN1StoodStill;
    private int polls;
    private long runs;
    private long longestNanos;
    private final List<CommandBatch> batches = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final Set<String> drawing = new TreeSet<>();
    private final Map<String, Outcome<HomeCall.PollAnswer>> answersToN1 = new TreeMap<>();

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup, Planted fault) {
        planted = fault;
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                Storage tampered = tampered(node.name(), misinformed(slowed(node.name(), real)));
                boolean isToN1 = node.name().equals("n1") && !caller.equals(node);
                return new TamperedStorage(tampered)
                        .on(
                                BatchCall.Accept.class,
                                call -> hasN1StoodStill && isToN1 ? BatchFaults.lost() : tampered.call(call))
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
                        || planted == Planted.ENDLESS_LEASE
                        || (planted == Planted.OLD_PROMISE && node.equals("n3"))
                ? CompletableFuture.completedFuture(Objects.requireNonNull(answersToN1.get(node)))
                : real.call(call).whenComplete((answer, _) -> answersToN1.put(node, answer));
    }

    static CompletionStage<Outcome<HomeCall.PollAnswer>> absent(HomeCall.Poll call) {
        return CompletableFuture.completedFuture(Outcome.done(new HomeCall.PollAnswer(
                Collections.nCopies(call.requests().size(), HomePromise.ABSENT), List.of(), false, 0)));
    }

    private Storage slowed(String node, Storage real) {
        return new TamperedStorage(real).on(HomeCall.Poll.class, call -> {
            if (slowAnswer == null || !node.equals("n1")) {
                return real.call(call);
            }
            return planted == Planted.SLOW_IS_GONE ? absent(call) : slowAnswer;
        });
    }

    /** Plants the faults that only leave out a call. */
    private Storage misinformed(Storage real) {
        return new TamperedStorage(real)
                .on(
                        HomeCall.PrepareStop.class,
                        call -> planted == Planted.NO_HANDOVER
                                ? CompletableFuture.completedFuture(Outcome.done(List.of()))
                                : real.call(call))
                .on(
                        BatchCall.FindReceipt.class,
                        call -> planted == Planted.NO_RECEIPTS
                                ? CompletableFuture.completedFuture(Outcome.done(CallReceipt.cancelled(call.ticket())))
                                : real.call(call));
    }

    private Storage tampered(String node, Storage real) {
        Storage lossy = BatchFaults.losing(real, () -> node.equals(deaf) || losesDeltas);
        return new TamperedStorage(lossy)
                .on(BatchCall.Replicate.class, call -> {
                    Stream.ofNullable(call.batch()).forEach(batches::add);
                    return planted == Planted.NO_MAJORITY
                            ? lossy.call(call).thenCompose(_ -> BatchFaults.acknowledged(call))
                            : lossy.call(call);
                })
                .on(HomeCall.Poll.class, call -> {
                    polls++;
                    return real.call(planted == Planted.NO_LEASES ? withoutLeases(call, node) : call);
                })
                .on(
                        Requests.Clocks.class,
                        call -> real.call(call)
                                .thenApply(outcome -> outcome.map(clocks -> planted == Planted.NO_CATCH_UP
                                        ? Lists.transform(
                                                clocks,
                                                each -> new PartitionClock(
                                                        each.partition(),
                                                        DotSet.EMPTY,
                                                        each.replica(),
                                                        true,
                                                        List.of()))
                                        : clocks)))
                .on(
                        Requests.Execute.class,
                        call -> real.call(
                                planted == Planted.NO_GATE
                                                && !call.requests().getFirst().writes()
                                        ? new Requests.Execute(
                                                call.placement(),
                                                call.requests(),
                                                call.id(),
                                                call.holder(),
                                                0,
                                                new Requests.Execute.Mode(
                                                        call.mode().retries(),
                                                        call.mode().durability()),
                                                call.deadlineNanos())
                                        : call))
                .on(
                        Requests.Absorb.class,
                        call -> node.equals(deaf) || losesDeltas
                                ? CompletableFuture.completedFuture(Outcome.done(0))
                                : real.call(call))
                .on(
                        Requests.Apply.class,
                        call -> node.equals(deaf) || losesDeltas ? BatchFaults.lost() : real.call(call));
    }

    /** The home itself gets the request, which also begins its recovery. */
    private HomeCall.Poll withoutLeases(HomeCall.Poll call, String node) {
        return new HomeCall.Poll(
                call.placement(),
                Lists.transform(
                        call.requests(),
                        each -> each.action() == EpochRequest.Action.LEASE
                                        && !each.expected().isNone()
                                        && !nameOf(each.expected().home()).equals(node)
                                ? new EpochRequest(each.partition(), each.action(), HomeEpoch.NONE)
                                : each),
                call.avoided(),
                call.life(),
                call.deadlineNanos());
    }

    @AfterEach
    void nothingIsViolated() {
        planted = Planted.NOTHING;
        isN1Missed = false;
        hasN1StoodStill = false;
        slowAnswer = null;
        deaf = "";
        drawing.clear();
        c.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aPartialCutGivesNoNumberTwiceAndAllNodesGoOn(int nodes) {
        start(nodes);
        String home = homeOfKey();
        drawThroughAllBut("");

        c.cut(
                home,
                c.holdersOf("k").stream()
                        .filter(each -> !each.equals(home))
                        .findFirst()
                        .orElseThrow());
        c.pass(15 * SECOND);

        assertThat(hasDuplicates()).isFalse();
        assertThat(longestNanos).isLessThan(3 * SECOND);
        assertThat(c.node(home).replication().home().changes().handovers())
                .isLessThanOrEqualTo(2 * SimulatedCluster.PARTITIONS);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_LEASES"})
    void aNodeThatAloneMissesTheHomeDoesNotReplaceItWhileOthersRelyOnIt(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n1", "set 1");
        c.cut("n1", "n2");
        c.pass(6 * SECOND);
        run("n1", "get");
        c.pass(10 * MILLI);
        deaf = "n1";

        assertThat(run("n2", "set 2")).isEqualTo(Reply.OK);

        assertThat(run("n1", "get")).isEqualTo(Reply.text(fault == Planted.NOTHING ? "2" : "1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aHomeThatHangsIsReplacedAndGivesNoNumberTwiceWhenItWakes(int nodes) {
        start(nodes);
        drawThroughAllBut("");

        for (int pause = 0; pause < 3; pause++) {
            c.node(homeOfKey()).pause(3 * SECOND);
            c.pass(5 * SECOND);
        }

        assertThat(hasDuplicates()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"3,stop,300", "5,stop,300", "3,kill,1000", "5,kill,1000", "3,hang,2000", "5,hang,2000"})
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

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_GATE"})
    void aHomeThatHasResignedAnswersNoNodeThatStillHasALease(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n3", "set 1");
        c.node("n1").machine().stop();
        c.passUntil(() -> c.node("n1").replication().home().changes().handovers() > 0);
        deaf = "n1";

        assertThat(run("n2", "set 2")).isEqualTo(Reply.OK);

        assertThat(run("n3", "get")).isEqualTo(Reply.text(fault == Planted.NOTHING ? "2" : "1"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_CATCH_UP"})
    void aReplicaThatCannotTakeWhatItLacksRunsNoCommand(Planted fault) {
        start(3);
        deaf = "n2";
        assertThat(run("n1", "incr")).isEqualTo(Reply.of(1));
        c.pass(200 * MILLI);
        planted = fault;

        c.node("n1").kill();
        var _ = run("n3", "get");

        assertThat(run("n3", "get")).isEqualTo(fault == Planted.NOTHING ? Reply.text("1") : Reply.NIL);
    }

    @Test
    void aPreferredReplicaThatCannotTakeWhatItLacksDoesNotGetTheCommandsBack() {
        start(5);
        deaf = homeOfKey();
        c.node(deaf).pause(3 * SECOND);
        drawThroughAllBut(deaf);
        c.pass(3 * SECOND);
        longestNanos = 0;

        c.pass(15 * SECOND);

        assertThat(longestNanos).isLessThan(300 * MILLI);
    }

    @Test
    void aPopAtAHomeThatHangsRunsOnceAtTheNextHome() {
        start(3);
        run("n2", "rpush a b");
        c.node("n1").pause(6 * SECOND);
        long beganNanos = c.nowNanos();

        assertThat(run("n2", "lpop")).isEqualTo(Reply.text("a"));
        assertThat(c.nowNanos() - beganNanos).isLessThan(2 * SECOND);
        c.pass(6 * SECOND);
        assertThat(run("n2", "llen")).isEqualTo(Reply.of(1));
    }

    /** The home counts as silent after 1.3 s. A lease that is renewed shortly before would last until 1.65 s. */
    @Test
    void aCommandThatWaitsForAHomeThatHangsDoesNotRenewItsLease() {
        start(3);
        run("n2", "rpush a b");
        run("n2", "rpush c");
        c.node("n1").pause(6 * SECOND);
        long beganNanos = c.nowNanos();

        assertThat(run("n2", "lpop")).isEqualTo(Reply.text("a"));

        assertThat((c.nowNanos() - beganNanos) / MILLI).isLessThan(1_600);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_HANDOVER"})
    void nobodyWaitsForTheLeasesOfAHomeThatStops(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        drawThroughAllBut("n1");

        c.node("n1").stop();
        c.pass(2 * SECOND);

        assertThat(longestNanos < 300 * MILLI).isEqualTo(fault == Planted.NOTHING);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "ENDLESS_LEASE"})
    void aHomeThatWasReplacedUnawaresAnswersNoRead(Planted fault) {
        drawOneAndMissTheHome();
        planted = fault;
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));

        assertThat(run("n1", "get")).isEqualTo(Reply.text(fault == Planted.NOTHING ? "2" : "1"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_MAJORITY"})
    void aHomeThatReliesOnAnEndedLeaseGetsNoWriteAcknowledged(Planted fault) {
        drawOneAndMissTheHome();
        hasN1StoodStill = true;
        planted = fault;
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));

        assertThat(run("n1", "incr").equals(Reply.of(2))).isEqualTo(fault != Planted.NOTHING);
    }

    @Test
    void aHomeThatHasSleptAnswersNoReadFromItsOldLease() {
        start(3);
        run("n1", "set old");
        c.pass(10 * MILLI);
        c.node("n1").sleep(4 * SECOND);
        CompletionStage<Reply> read = CompletableFuture.supplyAsync(
                        () -> begin("n1", "get", null),
                        c.node("n1").machine().endpoint().scheduler()::execute)
                .thenCompose(reply -> reply);
        deaf = "n1";

        assertThat(run("n2", "set new")).isEqualTo(Reply.OK);

        assertThat(read).isNotDone();
        assertThat(c.await(read)).isEqualTo(Reply.text("new"));
    }

    @Test
    void replicasKeepALeaseAlthoughTheirWallClocksJump() {
        start(3);
        run("n1", "set 1");
        c.cut("n1", "n2");
        c.pass(6 * SECOND);
        run("n1", "get");
        c.pass(10 * MILLI);
        deaf = "n1";
        List.of("n2", "n3").forEach(node -> c.node(node).machine().clock().jump(5_000));

        assertThat(run("n2", "set 2")).isEqualTo(Reply.OK);

        assertThat(run("n1", "get")).isEqualTo(Reply.text("2"));
    }

    private void drawOneAndMissTheHome() {
        start(3);
        assertThat(run("n1", "incr")).isEqualTo(Reply.of(1));
        c.pass(20 * MILLI);
        isN1Missed = true;
        deaf = "n1";
    }

    @Test
    void aReplicaHoldsNoBatchOfAHomeThatWasReplaced() {
        start(3);
        run("n1", "incr");
        CommandBatch old = batches.getLast();
        c.node("n1").kill();
        run("n2", "incr");
        ScriptedNode replica = c.node("n3");

        Outcome<BatchCall.Ack> outcome = c.await(replica.machine()
                .storage()
                .call(new BatchCall.Replicate(
                        old.placement(), old, List.of(), List.of(), false, replica.deadlineNanos())));

        assertThat(outcome.trouble()).contains("was replaced");
    }

    @ParameterizedTest
    @CsvSource({"get, NOTHING", "set 2 nx, NOTHING", "get, NO_MAJORITY", "set 2 nx, NO_MAJORITY"})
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
    void aWriteWhoseCoordinatorHasFailedIsCommittedByItsHome() {
        start(3);
        leaveAtTheHome("n3", "set 1");
        c.node("n3").kill();
        losesDeltas = false;
        long beganNanos = c.nowNanos();

        assertThat(run("n2", "get")).isEqualTo(Reply.text("1"));
        c.passUntil(() -> c.node("n2").has("k").equals(List.of("1")));
        assertThat(c.nowNanos() - beganNanos).isLessThan(SECOND);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_RECEIPTS"})
    void anIncrementWithoutAnAnswerGetsItsReplyFromTheNextHome(Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        run("n3", "get");
        run("n2", "get");
        c.cutOneWay("n1", "n2");
        CompletionStage<Reply> first = begin("n2", "incr", null);
        c.pass(20 * MILLI);
        assertThat(run("n3", "incr")).isEqualTo(Reply.of(2));
        c.node("n1").kill();

        assertThat(c.await(first)).isEqualTo(Reply.of(fault == Planted.NOTHING ? 1 : 3));
        assertThat(run("n3", "incr")).isEqualTo(Reply.of(fault == Planted.NOTHING ? 3 : 4));
    }

    private void leaveAtTheHome(String coordinator, String line) {
        run("n2", "get");
        run(coordinator, "get");
        losesDeltas = true;
        var _ = begin(coordinator, line, null);
        c.pass(20 * MILLI);
    }

    /** At first, a home that may lag also has the key read at a quorum. */
    @ParameterizedTest
    @CsvSource({"3, NOTHING", "40, NOTHING", "40, OLD_PROMISE"})
    void aRestartedReplicaDoesNotBringAnEndedEpochBack(int seconds, Planted fault) {
        start(3);
        run("n1", "incr");
        c.pass(20 * MILLI);
        planted = fault;
        c.cut("n1", "n2", "n3");
        deaf = "n1";
        isN1Missed = true;
        c.pass(2 * SECOND);
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));
        c.node("n3").restart(_ -> {});
        c.pass(3 * SECOND);

        c.node("n2").kill();
        isN1Missed = false;
        c.heal();
        c.pass(seconds * SECOND);

        List<Reply> read = List.of(run("n1", "get"), run("n1", "get"));
        assertThat(read.contains(Reply.text("1"))).isEqualTo(fault != Planted.NOTHING);
        assertThat(read).endsWith(Reply.text(fault == Planted.NOTHING ? "2" : "1"));
    }

    @Test
    void theFirstAttemptOfARepeatedIncrementIsNeverSeenBesideTheSecond() {
        start(3);
        run("n2", "incr");
        c.cutOneWay("n1", "n2");
        c.cutOneWay("n1", "n3");
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(2));
        drawThroughAllBut("n1");

        c.heal();
        c.pass(4 * SECOND);

        assertThat(hasDuplicates()).isFalse();
        drawing.clear();
        c.pass(SECOND);
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(replies.size() + 3));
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
    @ValueSource(strings = {"set mine nx", "set mine nx px 600000", "setnx mine"})
    void aLockThatWaitsBehindAVoidDeleteNeverAppears(String line) {
        start(3);
        run("n1", "set theirs");
        leaveAtTheHome("n1", "del");
        c.cutOneWay("n1", "n2");
        c.cutOneWay("n1", "n3");
        losesDeltas = false;
        assertThat(run("n2", line)).isIn(Reply.NIL, Reply.of(0));
        run("n2", "del");

        c.heal();
        for (int read = 0; read < 300; read++) {
            replies.add(run("n2", "get"));
            c.pass(20 * MILLI);
        }
        assertThat(replies).containsOnly(Reply.NIL);
    }

    @Test
    void aCommandThatHasWaitedAtAReplacedHomeDoesNotTakeALockFromItsOwner() {
        start(3);
        run("n2", "get");
        assertThat(c.await(begin("n1", "get", new ProgramEpochs()))).isEqualTo(Reply.NIL);
        CompletionStage<Reply> late = begin("n1", "set late nx", null);
        c.cut("n1", "n2", "n3");
        assertThat(run("n2", "set owner nx")).isEqualTo(Reply.OK);
        c.pass(3 * SECOND);

        c.heal();
        c.settle();

        assertThat(c.await(late)).isEqualTo(Reply.NIL);
        c.assertEverywhere("k", "owner");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "FORGOTTEN_EPOCHS"})
    void aScriptDoesNotWriteByWhatItHasReadAtAHomeThatWasReplaced(Planted fault) {
        start(5);
        String home = homeOfKey();
        String other = home.equals("n1") ? "n2" : "n1";
        run(other, "del");
        ProgramEpochs epochs = new ProgramEpochs();
        assertThat(c.await(begin(other, "get", epochs))).isEqualTo(Reply.NIL);
        c.node(home).kill();
        assertThat(run(other, "set theirs nx")).isEqualTo(Reply.OK);

        boolean isRight = fault == Planted.NOTHING;
        Reply reply = c.await(begin(other, "set mine", isRight ? epochs : new ProgramEpochs()));
        assertThat(reply).asString().containsPattern(isRight ? "NotApplied.*was replaced" : "OK");
        assertThat(epochs.isBroken()).isEqualTo(isRight);
        assertThat(run(other, "get")).isEqualTo(Reply.text(isRight ? "theirs" : "mine"));
    }

    @Test
    void joiningNodesCauseNoErrorAndNoNumberTwice() {
        start(SimulatedCluster.Setup.of(3).withLateNodes(2), Planted.NOTHING);
        List.of("n1", "n2", "n3").forEach(this::drawThrough);

        c.node("n4").start();
        c.node("n5").start();
        c.pass(5 * SECOND);
        c.awaitMoves();
        c.pass(SECOND);

        assertThat(c.holdersOf("k")).containsAnyOf("n4", "n5");
        assertThat(replies).hasOnlyElementsOfType(Reply.Int.class).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void overloadedDisksChangeNoHome(int nodes) {
        start(nodes);
        drawThroughAllBut("");
        c.nodes().forEach(node -> node.machine().disk().slowDown(2 * SECOND));
        c.pass(30 * SECOND);
        c.nodes().forEach(node -> node.machine().disk().slowDown(0));
        c.pass(5 * SECOND);

        assertThat(hasDuplicates()).isFalse();
        assertThat(c.nodes())
                .map(node -> node.replication().home().changes())
                .containsOnly(new CommandHome.Changes(0, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"false, NOTHING", "true, NOTHING", "false, SLOW_IS_GONE"})
    void aHomeThatAnswersHeartbeatsButNoPollsIsNotReplaced(boolean refuses, Planted fault) {
        start(SimulatedCluster.Setup.of(3), fault);
        drawThrough("n2");
        c.pass(SECOND);

        slowAnswer = refuses
                ? CompletableFuture.completedFuture(
                        Outcome.refused(new Refusal(Refusal.Reason.OVERLOADED, 0, "it is busy")))
                : new CompletableFuture<>();
        c.pass((refuses ? 2 : 15) * SECOND);

        assertThat(c.node("n2").replication().home().changes().takeovers() == 0).isEqualTo(fault == Planted.NOTHING);
        assertThat(hasDuplicates()).isFalse();
    }

    @Test
    void aRegionThatIsCutOffReplacesItsHome() {
        start(SimulatedCluster.Setup.ofRegions("eu=3,us=3"), Planted.NOTHING);
        run("us2", "incr");
        c.region("us").cutOff();
        c.node("us1").kill();

        assertThat(run("us3", "incr")).isEqualTo(Reply.of(2));
    }

    @Test
    void aBusyNodePollsEachReplicaFourTimesASecondAndAnIdleOneNever() {
        start(3);
        assertThat(polls).isZero();
        drawThrough("n1");
        c.pass(SECOND);

        polls = 0;
        c.pass(5 * SECOND);
        assertThat(polls).isBetween(1, 3 * 4 * 5);

        drawing.clear();
        c.pass(SECOND);
        polls = 0;
        c.pass(5 * SECOND);
        assertThat(polls).isZero();
    }

    /** The node that issues the dot of the next write. */
    private String homeOfKey() {
        replies.add(run("n1", "incr"));
        return nameOf(batches.getLast().id().origin().node());
    }

    private String nameOf(int number) {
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
