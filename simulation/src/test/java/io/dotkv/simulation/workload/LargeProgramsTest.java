package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.workload.ResumedCommandsTest.failHome;
import static io.dotkv.simulation.workload.ResumedCommandsTest.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.proto.link.v1.Batch;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that spill commit once. Their home is n1, and their client is at n2. */
@Tag("simulation")
class LargeProgramsTest {
    private static final String ADD = "EVALSHA ADD 1 q:id q: data";
    private static final String[] KEYS = {"k", "s", "q:id", "q:1", "q:job:1", "q:job:2", "q:waiting"};
    private static final byte UNDO_SEGMENT = 22;

    /** The call of n1 during which it fails. */
    enum Moment {
        SPILL,
        COPY,
        HOLD,
        NEWS
    }

    private final Map<String, Engine> engines = new TreeMap<>();
    private final Map<Moment, Integer> calls = new EnumMap<>(Moment.class);
    private Set<String> refusing = Set.of();
    private Refusal.Cause cause = Refusal.Cause.NONE;
    private boolean losesNews;
    private boolean losesUndoSegments;
    private boolean hangsInSpills;

    /** How many more writes reach the disk of n1. */
    private int writesLeft = Integer.MAX_VALUE;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    private void start(SimulatedCluster.Setup setup, int spillWrites) {
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Engine engine(NodeId node, Engine real) {
                engines.put(node.name(), real);
                return node.name().equals("n1") ? losing(real) : real;
            }

            @Override
            public Storage storage(NodeId node, Storage real) {
                return counted(
                        node.name(),
                        BatchFaults.withoutNews(
                                real, () -> losesNews && !node.name().equals("n1")));
            }
        }));
        sessions = new RedisSessions(c.clientAt("n1").spillingAt(spillWrites), 5 * SECOND, true);
        c.commanded(KEYS);
        c.clientAt("n1").history().commanded(DatabaseKeys.stored(2, Key.of("k")));
    }

    private Engine losing(Engine real) {
        return new ForwardingEngine(real) {
            @Override
            public void write(Batch batch, boolean sync) {
                if (writesLeft-- > 0) {
                    super.write(batch, sync);
                }
                if (losesUndoSegments) {
                    Batch loss = new Batch();
                    segmentsOf(real).forEach(loss::delete);
                    super.write(loss, sync);
                }
            }
        };
    }

    private Storage counted(String node, Storage real) {
        return new TamperedStorage(real)
                .on(
                        BatchCall.SpillProgram.class,
                        call -> real.call(count(Moment.SPILL, call))
                                .thenCompose(done -> hangsInSpills
                                        ? new CompletableFuture<>()
                                        : CompletableFuture.completedFuture(done)))
                .on(BatchCall.FetchSegments.class, call -> real.call(count(Moment.COPY, call)))
                .on(
                        BatchCall.StoreSegments.class,
                        call -> refusing.contains(node) && !call.isKept()
                                ? CompletableFuture.completedFuture(Outcome.refused(
                                        new Refusal(Refusal.Reason.OVERLOADED, 0, "no room").because(cause)))
                                : real.call(call))
                .on(BatchCall.Replicate.class, call -> {
                    if (call.batch() != null && call.batch().header().hasSegments()) {
                        return real.call(count(Moment.HOLD, call));
                    }
                    return real.call(
                            calls.containsKey(Moment.HOLD) && !call.committed().isEmpty()
                                    ? count(Moment.NEWS, call)
                                    : call);
                });
    }

    private <T> T count(Moment moment, T call) {
        calls.merge(moment, 1, Integer::sum);
        return call;
    }

    /** The engine keys of all segments, with earlier rows or with writes. */
    private static List<byte[]> segmentsOf(Engine engine) {
        List<byte[]> found = new ArrayList<>();
        for (int partition = 0; partition < SimulatedCluster.PARTITIONS; partition++) {
            addKeys(engine, new byte[] {0, (byte) partition, UNDO_SEGMENT}, found);
        }
        addKeys(engine, new byte[] {-1, -1, (byte) 251}, found);
        return found;
    }

    private static void addKeys(Engine engine, byte[] prefix, List<byte[]> found) {
        try (Cursor keys = engine.scan(prefix, new byte[] {prefix[0], prefix[1], (byte) (prefix[2] + 1)})) {
            while (keys.next()) {
                found.add(keys.key());
            }
        }
    }

    @AfterEach
    void close() {
        c.close();
    }

    private CompletableFuture<String> send(String node, String lines) {
        return ResumedCommandsTest.send(sessions, c.node(node), lines);
    }

    private String ask(String node, String lines) {
        return c.await(send(node, lines));
    }

    private CompletableFuture<String> sendUntil(String node, String lines, Moment moment, int times) {
        c.pass(SECOND);
        calls.clear();
        CompletableFuture<String> replies = send(node, lines);
        c.passUntil(() -> calls.getOrDefault(moment, 0) >= times || replies.isDone());
        assertThat(calls.getOrDefault(moment, 0)).as("%s", replies.getNow("")).isGreaterThanOrEqualTo(times);
        return replies;
    }

    private void healAndCheckThatNothingIsLeft() {
        c.heal();
        c.pass(4 * SECOND);
        c.nodes().stream().filter(node -> !node.machine().isUp()).forEach(ScriptedNode::start);
        c.pass(40 * SECOND);
        c.settle();
        engines.forEach(
                (node, engine) -> assertThat(segmentsOf(engine)).as(node).isEmpty());
    }

    static Stream<Arguments> faults() {
        return IntStream.range(0, Soak.size(20, 60))
                .mapToObj(turn -> Arguments.of(Moment.values()[turn % Moment.values().length], turn));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aForwardedScriptRunsOnceAndGetsItsReplyWheneverItsHomeFails(Moment moment, int turn) {
        start(SimulatedCluster.Setup.of(3), 1);
        CompletableFuture<String> reply = sendUntil("n2", ADD, moment, 1);
        c.pass(turn / 20 * MILLI / 2);
        CompletableFuture<String> rival = send("n3", ADD);

        failHome(c, turn);

        assertThat(List.of(c.await(reply), c.await(rival))).containsExactlyInAnyOrder("1", "2");
        healAndCheckThatNothingIsLeft();
        assertThat(ask("n1", "GET q:id;HGET q:job:1 data;HGET q:job:2 data;LLEN q:waiting"))
                .isEqualTo("2 data data 2");
    }

    static Stream<Arguments> commands() {
        List<String> cases = ResumedCommandsTest.CASES;
        return IntStream.range(0, Soak.size(3, 4 * cases.size()))
                .mapToObj(turn -> Arguments.of(cases.get(turn % cases.size()), Moment.values()[turn % 4], turn));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aLargeCommandGetsItsReply(String line, Moment moment, int turn) {
        start(SimulatedCluster.Setup.of(3), StagedWrites.MAX_ATOMIC_WRITES);
        String[] parts = line.split(" \\| ", -1);
        ask("n2", parts[0]);
        CompletableFuture<String> replies = sendUntil("n2", parts[1], moment, 1);

        failHome(c, turn);

        assertThat(c.await(replies)).isEqualTo(parts[2]);
    }

    @ParameterizedTest
    @EnumSource(names = {"SPILL", "NEWS"})
    void aClientThatWaitsForTheKeySeesAllOfALongCommandOrNothing(Moment moment) {
        start(SimulatedCluster.Setup.of(3), StagedWrites.MAX_ATOMIC_WRITES);
        CompletableFuture<String> reply = sendUntil("n2", "RPUSH k MANY", moment, 2);
        CompletableFuture<String> rival = send("n3", "RPUSH k other");

        c.node("n1").kill();

        assertThat(c.await(reply) + " " + c.await(rival)).isIn("17000 17001", "17001 1");
    }

    @Test
    void aTransactionOfMoreThanTenThousandWritesCommitsOnce() {
        start(SimulatedCluster.Setup.of(3), StagedWrites.MAX_ATOMIC_WRITES);
        CompletableFuture<String> replies =
                sendUntil("n1", "MULTI;" + numbered(16_000, "INCR k;", "") + "EXEC", Moment.SPILL, 2);

        c.node("n1").kill();

        assertThat(ask("n2", "EXISTS k")).isEqualTo("0");
        assertThat(replies).isNotDone();
    }

    /** The replicas begin to apply the batch only in the recovery, and the home opens before they are done. */
    @Test
    void aNewHomeServesOtherKeysWhileItAppliesSegmentsAndShowsNoPartOfThem() {
        start(SimulatedCluster.Setup.of(3), 1);
        ask("n2", "SET s v");
        c.pass(SECOND);
        losesNews = true;
        var _ = sendUntil("n1", "MULTI;" + numbered(3_000, "INCR k;MSET q:1 #;", "") + "EXEC", Moment.NEWS, 1);
        c.node("n1").kill();
        c.pass(10 * MILLI);
        losesNews = false;

        CompletableFuture<String> ofBatch = send("n2", "GET k");

        assertThat(ask("n2", "GET s")).isEqualTo("v");
        assertThat(ofBatch).isNotDone();
        assertThat(c.await(ofBatch)).isEqualTo("3000");
        healAndCheckThatNothingIsLeft();
    }

    /** The program renews its latches at the next home, so its own one would otherwise wait until they expire. */
    @Test
    void aHomeThatIsReplacedUndoesItsOpenProgramsAtOnce() {
        start(SimulatedCluster.Setup.of(3), 1);
        ask("n2", "SET k 10");
        hangsInSpills = true;
        var _ = sendUntil("n1", "MULTI;INCR k;MSET q:1 1;INCR s;EXEC", Moment.SPILL, 1);

        c.cut("n1", "n2");
        assertThat(ask("n2", "INCRBY k 5")).isEqualTo("15");
        assertThat(segmentsOf(Objects.requireNonNull(engines.get("n1")))).isNotEmpty();

        assertThat(ask("n1", "GET k")).isEqualTo("15");
        c.pass(50 * MILLI);

        assertThat(segmentsOf(Objects.requireNonNull(engines.get("n1")))).isEmpty();
    }

    @Test
    void aRecoveryBringsTheSegmentsToAReplicaThatLacksThem() {
        start(SimulatedCluster.Setup.of(3), 1);
        refusing = Set.of("n2");
        losesNews = true;
        CompletableFuture<String> reply = sendUntil("n2", ADD, Moment.NEWS, 1);
        c.node("n1").restart(SimulatedDisk::losePower);
        c.node("n1").kill();
        losesNews = false;

        assertThat(c.await(reply)).isEqualTo("1");
        assertThat(ask("n2", "GET q:id;LLEN q:waiting")).isEqualTo("1 1");
    }

    @Test
    void aCommandForWhichTheOtherReplicasHaveNoRoomCommitsAsItGoesInTheEnd() {
        start(SimulatedCluster.Setup.of(3), StagedWrites.MAX_ATOMIC_WRITES);
        ask("n2", "RPUSH k MANY");
        refusing = Set.of("n2", "n3");
        cause = Refusal.Cause.STORAGE_FULL;

        assertThat(ask("n2", "LTRIM k 16990 -9;LRANGE k 0 -1")).isEqualTo("16990 16991");
    }

    @Test
    void aCommandCommitsAtOnceWhatOneReplicaHasNoRoomFor() {
        start(SimulatedCluster.Setup.of(3), StagedWrites.MAX_ATOMIC_WRITES);
        refusing = Set.of("n3");
        cause = Refusal.Cause.STORAGE_FULL;

        assertThat(ask("n2", "RPUSH k MANY")).isEqualTo("17000");

        assertThat(calls).containsEntry(Moment.SPILL, 1);
    }

    /** Other writes of the partition come in between, and the start that undoes the program is itself cut short. */
    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, 2, 5, 9, 14})
    void aSingleNodeUndoesAProgramAfterACrash(int writesOfFirstStart) {
        start(SimulatedCluster.Setup.of(1), 1);

        assertThat(crashDuringProgram(writesOfFirstStart)).isEqualTo("7 a b");
        healAndCheckThatNothingIsLeft();
    }

    @Test
    void thatCheckNoticesSegmentsWhichDoNotReachTheDisk() {
        start(SimulatedCluster.Setup.of(1), 1);
        losesUndoSegments = true;

        assertThat(crashDuringProgram(Integer.MAX_VALUE)).isNotEqualTo("7 a b");
    }

    private String crashDuringProgram(int writesOfFirstStart) {
        ask("n1", "SET k 7;RPUSH s a b");
        String other = IntStream.range(0, 100)
                .mapToObj(number -> "o" + number)
                .filter(key -> c.partitionOf(key).equals(c.partitionOf("k")))
                .findFirst()
                .orElseThrow();
        c.commanded(other);
        var _ = sendUntil(
                "n1", "MULTI;DEL s;" + numbered(500, "INCR k;RPUSH s #;MSET q:1 #;", "") + "EXEC", Moment.SPILL, 2);
        for (int turn = 0; turn < 5; turn++) {
            ask("n1", "SET " + other + " " + turn);
        }
        c.node("n1").kill();
        writesLeft = writesOfFirstStart;
        c.node("n1").start();
        c.passUntil(() -> writesLeft <= 0 || writesOfFirstStart == Integer.MAX_VALUE);
        c.node("n1").kill();
        writesLeft = Integer.MAX_VALUE;
        c.node("n1").start();
        c.awaitReady();
        assertThat(ask("n1", "GET " + other)).isEqualTo("4");
        return ask("n1", "GET k;LRANGE s 0 -1");
    }
}
