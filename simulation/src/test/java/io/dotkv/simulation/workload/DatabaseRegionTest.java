package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.DatabaseKeys;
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
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription.FarConflicts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis clients of two regions use a database that belongs to one of them. */
@Tag("simulation")
class DatabaseRegionTest {

    private static final int DATABASE = 2;
    private static final String SCRIPT = "EVALSHA ADD 1 q:id q: data";
    private static final String TRANSACTION = "MULTI;INCR n;SET other x;EXEC";

    private final List<String> drawn = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final Set<String> served = new TreeSet<>();
    private boolean isDrawing = true;
    private boolean arePullsHeld;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    private void start(String counts, String region) {
        start(SimulatedCluster.Setup.ofRegions(counts), region);
    }

    private void start(SimulatedCluster.Setup setup, String region) {
        c = SimulatedCluster.of(setup);
        sessions = new RedisSessions(c.clientAt("us1"));
        c.pass(35 * SECOND);
        handOver(region);
    }

    @AfterEach
    void nothingIsViolated() {
        isDrawing = false;
        arePullsHeld = false;
        c.close();
    }

    @ParameterizedTest
    @CsvSource({"'eu=1,us=1',eu", "'eu=3,us=3',eu", "'eu=1,us=1',''"})
    void onlyWithARegionNoNumberAndNoLockIsGivenTwice(String counts, String region) {
        start(counts, region);

        drawThrough("eu1", "us1");
        c.pass(3 * SECOND);

        assertThat(errors).isEmpty();
        assertThat(served).containsExactly("eu1", "us1");
        for (String kind : List.of("number", "job", "lock")) {
            List<String> some =
                    drawn.stream().filter(each -> each.startsWith(kind)).toList();
            assertThat(some).isNotEmpty();
            assertThat(some.stream().distinct().count() < some.size()).as(kind).isEqualTo(region.isEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({"'eu=1,us=1',1", "'eu=3,us=3',3", "'eu=3,us=1',4"})
    void theRegionChangesUnderLoad(String counts, int nodesInEu) {
        start(SimulatedCluster.Setup.ofRegions(counts).withNodesIn("eu", nodesInEu), "eu");
        drawThrough("eu1", "us1");

        for (String region : List.of("us", "eu", "us")) {
            handOver(region);
            assertServed("eu1", "us1");
        }

        assertThat(errors).isEmpty();
    }

    @Test
    void keysMoveBetweenDatabasesWhileTheirRegionsChange() {
        start("eu=1,us=1", "eu");
        c.await(new DatabaseAdmin(c.node("us1").machine().endpoint().services().members()).setRegion(3, "eu"));
        c.pass(10 * SECOND);
        run("us1", "SET k v");

        for (String region : List.of("us", "eu")) {
            begin(region);
            for (String node : List.of("eu1", "us1", "eu1", "us1")) {
                assertThat(run(node, "MOVE k 3").words()).containsExactly("1");
                assertThat(run(node, "SELECT 3;MOVE k 2").words()).endsWith("1");
            }
            awaitRegion(region);
        }

        assertThat(run("us1", "MOVE k 3").words()).containsExactly("1");
        assertThat(run("eu1", "SELECT 3;GET k").words()).endsWith("v");
        handOver("us");
    }

    @Test
    void theNewRegionHasTheWritesThatItHadMissed() {
        FaultHooks holding = new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage real) {
                return new TamperedStorage(real) {
                    @Override
                    public CompletionStage<Outcome<Integer>> pull(
                            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                        return arePullsHeld
                                ? CompletableFuture.completedFuture(Outcome.unknown("held"))
                                : super.pull(request, taker);
                    }
                };
            }
        };
        start(SimulatedCluster.Setup.ofRegions("eu=1,us=1").with(holding), "");
        arePullsHeld = true;
        c.region("us").cutOff();
        c.pass(20 * SECOND);
        run("eu1", "INCRBY n 5");
        c.heal();
        c.passUntil(() -> c.node("us1").machine().view().orElseThrow().living().cardinality() == 2);

        begin("us");
        c.pass(5 * SECOND);
        assertThat(run("us1", "INCR n").ending()).isEqualTo(PipelineAnswer.Ending.NOT_APPLIED);
        arePullsHeld = false;
        awaitRegion("us");

        assertThat(run("us1", "INCR n").words()).containsExactly("6");
        assertThat(run("eu1", "INCR n").words()).containsExactly("7");
    }

    @ParameterizedTest
    @CsvSource({"kill,us1 eu2", "kill,us1", "hang,us1 eu2", "hang,us1"})
    void aHomeIsReplacedAlsoIfAllClientsAreFar(String fault, String nodes) {
        start("eu=3,us=3", "eu");
        drawThrough(nodes.split(" ", -1));

        if (fault.equals("kill")) {
            c.node("eu1").kill();
        } else {
            c.node("eu1").pause(12 * SECOND);
        }
        c.pass(7 * SECOND);
        assertServed(nodes.split(" ", -1));

        c.node("eu1").start();
        c.pass(5 * SECOND);
        assertServed(nodes.split(" ", -1));
    }

    @Test
    void aFarNodeThatMissesTheHomeDoesNotMoveIt() {
        start("eu=3,us=3", "eu");
        drawThrough("us1");

        c.cut("us1", "eu1");
        c.pass(20 * SECOND);

        assertThat(run("us1", SCRIPT).isDone()).isTrue();
        assertThat(c.node("eu2").replication().home().changes()).isEqualTo(new CommandHome.Changes(0, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu=1,us=1", "eu=3,us=3"})
    void inACutOnlyItsRegionServesTheDatabase(String counts) {
        start(counts, "eu");
        drawThrough("eu1", "us1");

        c.region("us").cutOff();
        c.pass(15 * SECOND);

        assertServed("eu1");
        for (String line : List.of("GET n", SCRIPT, TRANSACTION)) {
            long beganNanos = c.nowNanos();
            PipelineAnswer answer = run("us1", line);
            assertThat(answer.ending()).as("%s: %s", line, answer).isEqualTo(PipelineAnswer.Ending.NOT_APPLIED);
            assertThat(answer.words().getFirst()).contains("belongs to the region eu");
            assertThat(c.nowNanos() - beganNanos).isLessThan(100 * MILLI);
        }
        assertThat(run("us1", "SELECT 3;INCR n").words()).containsExactly("1");
        assertThatThrownBy(() -> begin("us")).hasMessageContaining("cannot be reached");
        c.heal();
        c.pass(8 * SECOND);
        assertServed("eu1", "us1");
    }

    @Test
    void aProgramStaysInItsRegionAndAHandoverThatItOutlastsIsAborted() {
        start("eu=1,us=1", "eu");
        ProgramEpochs program = new ProgramEpochs();
        c.done(get(Consistency.DEFAULT, program));

        begin("us");
        c.pass(5 * SECOND);

        assertThat(c.done(get(Consistency.DEFAULT, program))
                        .getFirst()
                        .orElseThrow()
                        .reply())
                .isEqualTo(Reply.NIL);
        assertThat(run("eu1", "GET n").words().getFirst()).contains("region of database 2");
        c.node("us1").locally().put("puts", "go on");
        awaitRegion("eu");
        program.region().end();
        handOver("us");
    }

    @Test
    void aHandoverDuringWhichANodeDiesIsAborted() {
        start("eu=3,us=3", "eu");
        drawThrough("eu1", "us1");

        c.node("eu3").kill();
        begin("us");
        c.pass(5 * SECOND);

        assertServed();
        awaitRegion("eu");
        assertServed("eu1", "us1");
    }

    @Test
    void aRegionThatIsGivenUpPassesItsDatabaseOn() {
        start(SimulatedCluster.Setup.ofRegions("eu=1,us=3,ap=1"), "eu");
        drawThrough("us1", "ap1");
        c.region("eu").kill();
        c.pass(20 * SECOND);

        // The last writes of eu may not have arrived, and their numbers are then given again.
        drawn.clear();
        c.await(c.node("us1").admin().giveUp("eu", true));

        awaitRegion("us");
        assertServed("us1", "ap1");
    }

    @Test
    void aFarScriptTakesOneLongRoundTripAndAListingSeesTheLatestKeys() {
        start("eu=3,us=3", "eu");
        run("us1", SCRIPT);
        long beganNanos = c.nowNanos();
        assertThat(run("us1", SCRIPT).words()).containsExactly("2");
        assertThat(c.nowNanos() - beganNanos).isBetween(80 * MILLI, 159 * MILLI);

        run("eu1", "SET fresh 1");
        assertThat(run("us1", "KEYS f*").words()).containsExactly("fresh");
        assertThat(run("us1", "FLUSHDB;DBSIZE").words()).containsExactly("0");
        assertThat(c.await(get(Consistency.QUORUM, null)).toString()).contains("spans regions");
    }

    @Test
    void concurrentValuesOfTwoRegionsAreCounted() {
        start("eu=1,us=1", "");
        for (String node : List.of("eu1", "us1")) {
            run(node, "HSET inTurn a " + node + " b " + node);
            c.pass(SECOND);
        }
        c.region("us").cutOff();
        for (String node : List.of("eu1", "us1")) {
            run(node, "INCR n;SET same v;SET s @;HSET apart @ 1;SELECT 3;HSET job name mail data @".replace("@", node));
        }
        c.heal();
        c.pass(20 * SECOND);

        assertThat(c.await(c.node("eu1").machine().storage().call(new Requests.Describe()))
                        .map(all -> all.siblings().far()))
                .isEqualTo(Outcome.done(Map.of(2, new FarConflicts(1, 0), 3, new FarConflicts(1, 1))));
    }

    private CompletionStage<Result<List<Result<Executed>>>> get(Consistency level, @Nullable ProgramEpochs program) {
        Command get = Command.of(Verbs.named("get"), DatabaseKeys.stored(DATABASE, Key.of("absent")));
        ScriptedNode node = c.node("us1");
        return node.replication()
                .run(new RunCommands(
                        List.of(get),
                        level,
                        new CommandId(c.nowNanos(), 0),
                        program == null ? 0 : 7,
                        0,
                        null,
                        false,
                        false,
                        node.deadlineNanos(),
                        program,
                        true));
    }

    private void begin(String region) {
        c.await(new DatabaseAdmin(c.node("us1").machine().endpoint().services().members()).setRegion(DATABASE, region));
    }

    private void handOver(String region) {
        begin(region);
        awaitRegion(region);
    }

    private void awaitRegion(String region) {
        c.passUntil(() ->
                c.node("us1").agreed().settings().value().region(DATABASE).equals(new DatabaseRegion(region, null)));
    }

    private void assertServed(String... nodes) {
        served.clear();
        c.pass(3 * SECOND);
        assertThat(served).containsExactlyInAnyOrder(nodes);
        assertThat(drawn).doesNotHaveDuplicates();
    }

    private void drawThrough(String... nodes) {
        for (String node : nodes) {
            draw(node, "number", "INCR n");
            draw(node, "number", TRANSACTION);
            draw(node, "job", SCRIPT);
            draw(node, "lock", "SETNX lock@ mine");
        }
        c.pass(SECOND);
    }

    /** There is a new lock twice a second. */
    private void draw(String node, String kind, String lines) {
        String lock = Long.toString(c.nowNanos() / (500 * MILLI));
        var _ = send(node, lines.replace("@", lock)).thenAccept(answer -> {
            if (!answer.isDone()) {
                errors.add(node + " " + lines + " " + answer);
            } else if (!answer.words().contains("0")) {
                served.add(node);
                drawn.add(kind + (lines.contains("@") ? lock : answer.words().getFirst()));
            }
            if (isDrawing) {
                c.clientAt(node).within(150, () -> draw(node, kind, lines));
            }
        });
    }

    private PipelineAnswer run(String node, String lines) {
        return c.await(send(node, lines));
    }

    private CompletionStage<PipelineAnswer> send(String node, String lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(
                c.clientAt(node), new Pipeline(DATABASE, List.of(lines.split(";", -1)), _ -> {}), answer::complete);
        return answer;
    }
}
