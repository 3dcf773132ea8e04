package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.Room;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches of commands beside gets, puts, pulls and retries, which know no home. The first home is n1. */
@Tag("simulation")
class BatchesTest {
    private static final int CLIENTS = 6;

    private boolean losesBatches;
    private boolean losesNews;
    private boolean losesPulls;
    private boolean losesRecoveries;
    private String deaf = "";
    private Room roomOfOthers = Room.UNLIMITED;
    private boolean isBusy;
    private long runs;
    private final List<Reply> replies = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup) {
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Engine engine(NodeId node, Engine real) {
                return new ForwardingEngine(real) {
                    @Override
                    public Room room() {
                        return node.name().equals("n1") ? Room.UNLIMITED : roomOfOthers;
                    }
                };
            }

            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return BatchFaults.losing(
                                BatchFaults.withoutNews(real, () -> losesNews && !caller.equals(node)),
                                () -> losesBatches || node.name().equals(deaf))
                        .on(
                                Requests.Apply.class,
                                call -> node.name().equals(deaf) ? BatchFaults.lost() : real.call(call))
                        .on(BatchCall.Prepare.class, call -> losesRecoveries ? BatchFaults.lost() : real.call(call))
                        .on(Requests.Absorb.class, call -> losesPulls ? BatchFaults.lost() : real.call(call));
            }
        }));
        c.commanded("k");
        c.pass(35 * SECOND);
        run(c.nodes().getFirst().name(), "get");
    }

    @AfterEach
    void nothingIsViolated() {
        endFaults();
        isBusy = false;
        c.close();
    }

    private void endFaults() {
        losesRecoveries = false;
        losesBatches = false;
        losesNews = false;
        losesPulls = false;
        deaf = "";
        roomOfOthers = Room.UNLIMITED;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n2", "n3"})
    void aGetAndAScanSeeAnAcknowledgedCommandThatNoSurvivorHasApplied(String missing) {
        start(SimulatedCluster.Setup.of(3));
        acknowledgeUnapplied(missing);
        c.node("n1").kill();
        endFaults();
        ScriptedNode reader = c.node("n2");

        var get =
                reader.replication().read(new Operation.Read(Key.of("k"), Consistency.QUORUM, reader.deadlineNanos()));
        var scan = reader.replication()
                .scan(new Operation.Scan(
                        Bytes.EMPTY, Optional.empty(), 10, Consistency.QUORUM, reader.deadlineNanos()));

        assertThat(ScriptedNode.texts(c.done(get))).containsExactly("v");
        assertThat(c.done(scan).entries()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n3"})
    void anAcknowledgedCommandOutlastsAPowerLossOfAllNodesAndTheRetirementOfItsActor(String missing) {
        start(SimulatedCluster.Setup.of(3));
        ScriptedNode home = c.node("n1");
        var member = home.agreed().member(home.id()).orElseThrow();
        acknowledgeUnapplied(missing);
        for (ScriptedNode node : c.nodes()) {
            node.kill();
            node.machine().disk().losePower();
        }

        c.nodes().forEach(ScriptedNode::start);
        c.pass(30 * SECOND);
        endFaults();
        c.passUntil(() -> home.agreed().retirements().floorOf(member.number()) > member.boot());

        c.assertEverywhere("k", "v");
    }

    @Test
    void anAcknowledgedCommandOutlastsTheRemovalOfItsHome() {
        start(SimulatedCluster.Setup.of(3));
        acknowledgeUnapplied("n3");
        c.node("n1").kill();

        losesRecoveries = true;
        losesPulls = false;
        c.node("n2").remove(c.node("n1"));
        c.pass(90 * SECOND);
        endFaults();
        c.settle();

        assertThat(List.of("n2", "n3")).map(node -> c.node(node).has("k")).containsOnly(List.of("v"));
    }

    @Test
    void noActorIsRetiredWhileAReplicaMerelyHoldsItsBatch() {
        start(SimulatedCluster.Setup.of(3));
        ScriptedNode home = c.node("n1");
        var member = home.agreed().member(home.id()).orElseThrow();
        losesBatches = true;
        losesRecoveries = true;
        var _ = begin("n1", "set v");
        c.pass(20 * MILLI);
        home.restart(_ -> {});
        c.pass(90 * SECOND);
        assertThat(home.agreed().retirements().floorOf(member.number())).isEqualTo(member.boot());

        endFaults();
        c.passUntil(() -> home.agreed().retirements().floorOf(member.number()) > member.boot());
    }

    @Test
    void noSweepRemovesAValueThatAnUnappliedBatchHasMadePermanent() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", "set v px 5000");
        c.pass(SECOND);
        deaf = "n3";
        losesNews = true;
        losesPulls = true;
        assertThat(run("n1", "persist")).isEqualTo(Reply.of(1));
        c.node("n1").kill();
        losesPulls = false;
        losesRecoveries = true;
        c.pass(90 * SECOND);
        endFaults();

        assertThat(run("n2", "get")).isEqualTo(Reply.text("v"));
    }

    /** Its refusals arrive after the commits. It would otherwise refuse each further batch. */
    @Test
    void theHomeOutbidsATermThatOnlyASlowReplicaHasPromised() {
        start(SimulatedCluster.Setup.of(3));
        ScriptedNode slow = c.node("n3");
        Term stray = new Term(1_000, 3);
        Supplier<Outcome<BatchCall.Prepared>> promise = () -> c.await(slow.machine()
                .storage()
                .call(new BatchCall.Prepare(
                        c.layout().version(),
                        stray,
                        ImmutableSortedSet.of(c.partitionOf("k")),
                        ImmutableSortedMap.of(),
                        slow.deadlineNanos())));
        var _ = promise.get();

        slow.pause(100 * MILLI);
        assertThat(run("n1", "set first")).isEqualTo(Reply.OK);
        c.pass(200 * MILLI);
        slow.pause(100 * MILLI);
        assertThat(run("n1", "set second")).isEqualTo(Reply.OK);
        c.pass(SECOND);

        assertThat(promise.get())
                .matches(outcome -> outcome instanceof Outcome.Done<BatchCall.Prepared>(var report)
                        && report.highest().isAfter(stray));
    }

    @Test
    void aScanShowsNoWriteOfAnUndecidedBatch() {
        start(SimulatedCluster.Setup.of(3));
        losesBatches = true;
        losesRecoveries = true;
        var _ = begin("n1", "set v");
        c.pass(2 * SECOND);
        ScriptedNode reader = c.node("n1");

        assertThat(c.done(reader.replication()
                                .scan(new Operation.Scan(
                                        Bytes.EMPTY, Optional.empty(), 10, Consistency.QUORUM, reader.deadlineNanos())))
                        .entries())
                .isEmpty();
    }

    /** @param missing the node that does not even get the batch; empty for none */
    private void acknowledgeUnapplied(String missing) {
        deaf = missing;
        losesNews = true;
        losesPulls = true;
        assertThat(run("n1", "set v")).isEqualTo(Reply.OK);
        assertThat(List.of("n2", "n3")).flatMap(node -> c.node(node).has("k")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"n1, false", "n2, false", "n1, true", "n2, true"})
    void aBusyKeyStarvesNoPutAndNoGet(String name, boolean byScripts) {
        start(SimulatedCluster.Setup.of(3));
        keepBusy("n1", "getset busy", byScripts);
        ScriptedNode node = c.node(name);

        var put = put(node, Consistency.ALL);
        var get = node.replication().read(new Operation.Read(Key.of("k"), Consistency.ALL, node.deadlineNanos()));
        c.pass(100 * MILLI);

        assertThat(put).isCompletedWithValueMatching(Result.Done.class::isInstance);
        assertThat(get).isCompletedWithValueMatching(Result.Done.class::isInstance);
    }

    /** The put of another node reaches the home as a delta. */
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aWaitingPutGoesBeforeTheNextBatch(String node) {
        start(SimulatedCluster.Setup.of(3));
        deaf = "n2";
        c.node("n3").machine().disk().slowDown(200 * MILLI);
        CompletionStage<Reply> first = begin("n1", "set first");
        c.pass(10 * MILLI);
        CompletionStage<Reply> next = begin("n1", "getset next");
        c.pass(10 * MILLI);
        var put = put(c.node(node), Consistency.QUORUM);
        c.pass(10 * MILLI);
        assertThat(first).isNotDone();

        assertThat(c.await(next)).isEqualTo(Reply.text("put"));
        c.done(put);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyKeyStarvesNoPullToItsHome(boolean byScripts) {
        start(SimulatedCluster.Setup.of(3));
        keepBusy("n1", "getset busy", byScripts);
        deaf = "n1";
        Dot missed = c.done(put(c.node("n2"), Consistency.QUORUM)).dot().orElseThrow();

        awaitWithin(15 * SECOND, () -> clockAt("n1").contains(missed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyKeyStarvesNoPullFromItsHome(boolean byScripts) {
        start(SimulatedCluster.Setup.of(3));
        keepBusy("n1", "incr", byScripts);
        deaf = "n2";
        c.pass(100 * MILLI);
        DotSet missed = clockAt("n3");
        c.node("n3").kill();
        deaf = "";

        awaitWithin(15 * SECOND, () -> missed.minus(clockAt("n2")).size() == 0);
        assertEachNumberOnce();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyKeyStarvesNoWriteOfAnotherRegion(boolean byScripts) {
        start(SimulatedCluster.Setup.ofRegions("eu=3,us=1"));
        run("us1", "get");
        keepBusy("eu1", "incr", byScripts);

        run("us1", "incrby 1000000");

        awaitWithin(500 * MILLI, () -> ((Reply.Int) replies.getLast()).value() > 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRetryWithARequestIdCountsOnceAfterATakeover(boolean isKept, boolean isMarked) {
        start(SimulatedCluster.Setup.of(3));
        losesBatches = !isKept;
        losesNews = true;
        var _ = attempt("n1", "incr", false);
        c.pass(20 * MILLI);
        c.node("n1").kill();
        endFaults();

        assertThat(c.await(attempt("n3", "incr", isMarked)))
                .asString()
                .contains(
                        isKept ? "an earlier attempt was applied" : Reply.of(1).toString());

        assertThat(run("n2", "get")).isEqualTo(Reply.text("1"));
        c.node("n1").start();
        c.settle();
        c.await(attempt("n1", "incr", true));
        assertThat(run("n1", "incr")).isEqualTo(Reply.of(2));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRetryWithARequestIdPopsOnceAfterATakeover(boolean isKept, boolean isMarked) {
        start(SimulatedCluster.Setup.of(3));
        run("n1", "rpush a b c");
        losesBatches = !isKept;
        losesNews = true;
        var _ = attempt("n1", "lpop", false);
        c.pass(20 * MILLI);
        c.node("n1").kill();
        endFaults();

        assertThat(c.await(attempt("n3", "lpop", isMarked)))
                .asString()
                .contains(
                        isKept
                                ? "an earlier attempt was applied"
                                : Reply.text("a").toString());

        assertThat(run("n2", "llen")).isEqualTo(Reply.of(2));
        c.node("n1").start();
        c.settle();
        c.await(attempt("n1", "lpop", true));
        assertThat(run("n1", "lpop")).isEqualTo(Reply.text("b"));
    }

    @ParameterizedTest
    @CsvSource({"100, false", "100, true", "3000, false", "3000, true"})
    void aRetryWithARequestIdPopsOnceAtAHomeThatHasCommittedOrUndoneItsAttempt(int faultMillis, boolean isMarked) {
        start(SimulatedCluster.Setup.of(3));
        run("n2", "rpush a b c");
        losesBatches = true;
        var _ = attempt("n2", "lpop", false);
        c.pass(20 * MILLI);
        c.node("n2").restart(_ -> {});
        CompletionStage<Reply> retry = attempt("n3", "lpop", isMarked);
        c.pass(faultMillis * MILLI);
        endFaults();

        assertThat(c.await(retry)).isEqualTo(Reply.text("a"));
        c.settle();
        assertThat(run("n1", "llen")).isEqualTo(Reply.of(2));
    }

    @Test
    void ifBothOtherReplicasAreFullAWriteIsRefusedAndReadsAndDeletesGoOn() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", "set old");
        c.pass(SECOND);
        roomOfOthers = new Room(1_150, 1_000, 300);

        CompletionStage<Reply> write = begin("n1", "set " + "v".repeat(1_000));
        c.pass(20 * MILLI);
        CompletionStage<Reply> read = begin("n1", "get");
        c.pass(500 * MILLI);

        assertThat(read).isCompletedWithValue(Reply.text("old"));
        assertThat(write).isDone();
        assertThat(c.await(write)).asString().contains("NotApplied", Room.FULL);
        assertThat(run("n1", "del")).isEqualTo(Reply.of(1));
        endFaults();
        c.settle();
        c.assertEverywhere("k");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWithANewDiskCatchesUpWhileAKeyIsBusy(boolean byScripts) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        keepBusy("n2", "incr", byScripts);

        c.node("n3").restart(SimulatedDisk::lose);
        awaitWithin(10 * SECOND, () -> replicaAt("n3").voting());
        c.node("n1").kill();
        int before = replies.size();
        awaitWithin(3 * SECOND, () -> replies.size() > before + 2 * CLIENTS);

        assertEachNumberOnce();
    }

    private void assertEachNumberOnce() {
        isBusy = false;
        c.pass(SECOND);
        assertThat(replies).filteredOn(Reply.Failed.class::isInstance).isEmpty();
        assertThat(replies).doesNotHaveDuplicates();
        assertThat(run("n2", "incr")).isEqualTo(Reply.of(replies.size() + 1));
    }

    private void awaitWithin(long nanos, BooleanSupplier condition) {
        for (long untilNanos = c.nowNanos() + nanos; !condition.getAsBoolean(); c.pass(50 * MILLI)) {
            assertThat(c.nowNanos()).as("it happens in time").isLessThan(untilNanos);
        }
    }

    private DotSet clockAt(String node) {
        return replicaAt(node).clock();
    }

    private PartitionClock replicaAt(String node) {
        var clocks = c.await(c.node(node).machine().storage().call(new Requests.Clocks(Set.of(c.partitionOf("k")))));
        return ((Outcome.Done<List<PartitionClock>>) clocks).value().getFirst();
    }

    /** Some write of the key waits at each moment. Slow disks keep the number of batches small. */
    private void keepBusy(String node, String line, boolean byScripts) {
        c.nodes().forEach(each -> each.machine().disk().slowDown(10 * MILLI));
        isBusy = true;
        List<String> script = List.of(line.replaceFirst("\\w+", "$0 k"));
        for (int clients = 0; clients < CLIENTS; clients++) {
            ProgramClient client = new ProgramClient(c.node(node), UnaryOperator.identity(), Consistency.DEFAULT);
            repeat(() -> byScripts
                    ? client.script(List.of("k"), keyspace -> ProgramClient.call(keyspace, script))
                    : begin(node, line));
            c.pass(3 * MILLI);
        }
        c.pass(200 * MILLI);
    }

    private void repeat(Supplier<CompletionStage<Reply>> write) {
        var _ = write.get().thenAccept(reply -> {
            replies.add(reply);
            if (isBusy && !(reply instanceof Reply.Failed)) {
                repeat(write);
            }
        });
    }

    private static CompletionStage<Result<AppliedWrite>> put(ScriptedNode node, Consistency level) {
        return node.replication()
                .write(new Operation.Write(
                        Key.of("k"),
                        new Mutation.Replace<>(Optional.of(Bytes.utf8("put")), Optional.empty()),
                        level,
                        "put",
                        node.deadlineNanos(),
                        false,
                        false));
    }

    private Reply run(String node, String line) {
        return c.await(begin(node, line));
    }

    private CompletionStage<Reply> begin(String node, String line) {
        return send(node, request(node, line, ++runs, false));
    }

    /** As {@code CollectionService} sends a write. All attempts have the same request id. */
    private CompletionStage<Reply> attempt(String node, String line, boolean isMarked) {
        return send(node, request(node, line, Long.MAX_VALUE, true).retry(isMarked));
    }

    /** A line has a verb, and the words after the key. */
    private RunCommands request(String node, String line, long id, boolean isIdOfClient) {
        String[] words = line.split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                Key.of("k"),
                Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        return new RunCommands(
                List.of(command),
                Consistency.DEFAULT,
                new CommandId(id, 0),
                0,
                isIdOfClient,
                c.node(node).deadlineNanos());
    }

    private CompletionStage<Reply> send(String node, RunCommands request) {
        return c.node(node)
                .replication()
                .run(request)
                .thenApply(result -> result.flatMap(List::getFirst))
                .thenApply(result -> result instanceof Result.Done<Executed>(Executed done)
                        ? done.reply()
                        : new Reply.Failed(result.toString()));
    }
}
