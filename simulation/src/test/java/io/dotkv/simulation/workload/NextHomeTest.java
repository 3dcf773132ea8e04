package io.dotkv.simulation.workload;

import static io.dotkv.commands.LatchRequest.Action.ACQUIRE;
import static io.dotkv.commands.LatchRequest.Action.RELEASE;
import static io.dotkv.commands.LatchRequest.Action.RENEW;
import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What has expired or was popped at one home does not come back at another. The first home of three is n1. */
@Tag("simulation")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class NextHomeTest {
    private static final List<String> JOBS =
            IntStream.range(0, 150).mapToObj(Integer::toString).toList();

    @AutoClose
    private SimulatedCluster c;

    private RedisSessions sessions;
    private final List<String> taken = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void whatAHomeWithAFastClockHasShownAsExpiredStaysSo(String node) {
        start(SimulatedCluster.of(3), "n3");
        run(node, "SET a 1 EX 100;SET b 1 EX 100;SET unseen 1 EX 100;HSETEX h EX 100 FIELDS 1 f 1");
        run(node, "RPUSH q " + String.join(" ", JOBS) + ";EXPIRE q 100");
        c.node("n1").machine().clock().jump(200_000);

        assertThat(run(node, "GET a")).isEqualTo(PipelineAnswer.NIL);
        assertThat(run(node, "MULTI;UNWATCH;HLEN h;EXISTS b;EXEC")).isEqualTo("0");
        assertThat(run(node, "LLEN q")).isEqualTo("0");
        c.node("n1").kill();
        c.pass(3 * SECOND);

        assertThat(run("n2", "EXISTS a b h q")).isEqualTo("0");
        assertThat(run("n2", "DEL unseen")).isEqualTo("1");
        c.node("n1").machine().clock().jump(-200_000);
    }

    @Test
    void theWaitingProgramsOfADeadNodeHoldAKeyUpOnlyOnce() {
        start(SimulatedCluster.of(3), "n3");
        for (int holder = 1; holder <= 4; holder++) {
            var _ = latch(c.node("n2"), holder);
        }
        c.pass(200 * MILLI);
        c.node("n2").kill();

        assertThat(c.done(latch(c.node("n3"), 5))).singleElement().isInstanceOf(Result.Done.class);
    }

    @Test
    void aDeadProgramGetsNoKeyWhoseHolderHasWaitedForAnotherDeadOne() {
        start(SimulatedCluster.of(3), "n3");
        String other = Stream.of("b", "h", "q")
                .filter(key -> !c.partitionOf(key).equals(c.partitionOf("a")))
                .findFirst()
                .orElseThrow();
        c.done(latch(c.node("n2"), 1));
        c.done(latch(c.node("n3"), 2, ACQUIRE, other));
        var _ = latch(c.node("n2"), 3, ACQUIRE, other);
        c.pass(200 * MILLI);
        c.node("n2").kill();
        CompletableFuture<?> hasBoth = latch(c.node("n3"), 2).toCompletableFuture();
        while (!hasBoth.isDone()) {
            c.done(latch(c.node("n3"), 2, RENEW, other));
            c.pass(200 * MILLI);
        }
        c.done(latch(c.node("n3"), 2, RELEASE, other));

        CompletableFuture<?> next = latch(c.node("n3"), 4, ACQUIRE, other).toCompletableFuture();
        c.pass(SECOND);

        assertThat(next).isDone();
    }

    private static CompletionStage<Result<List<Result<Executed>>>> latch(ScriptedNode node, int holder) {
        return latch(node, holder, ACQUIRE, "a");
    }

    private static CompletionStage<Result<List<Result<Executed>>>> latch(
            ScriptedNode node, int holder, LatchRequest.Action action, String key) {
        return node.replication()
                .run(new RunCommands(
                        List.of(new LatchRequest(action, Key.of(key))),
                        Consistency.QUORUM,
                        new CommandId(holder, 1),
                        holder,
                        false,
                        node.machine().clock().monotonicNanos() + 5 * SECOND));
    }

    @Test
    void aHomeWithASlowClockLosesNoRenewal() {
        start(SimulatedCluster.of(3), "n3");
        c.node("n1").machine().clock().jump(-3_600_000);
        run("n2", "SET a 1 EX 100;SET b 1 EX 20");
        c.pass(30 * SECOND);

        assertThat(run("n2", "PERSIST a")).isEqualTo("1");
        assertThat(run("n2", "PERSIST b")).isEqualTo("0");

        c.node("n1").kill();
        c.pass(3 * SECOND);
        assertThat(run("n2", "GETDEL a")).isEqualTo("1");
        c.node("n1").machine().clock().jump(3_600_000);
    }

    @Test
    void theTimeOfAHomeWithASlowClockDoesNotJumpWhileAReplicaIsAway() {
        start(SimulatedCluster.of(3), "n2");
        c.node("n1").machine().clock().jump(-3_600_000);
        run("n2", "SET b 1 EX 20");
        c.pass(40 * SECOND);
        c.node("n3").kill();
        c.pass(40 * SECOND);

        assertThat(run("n2", "GET b")).isEqualTo(PipelineAnswer.NIL);
        assertThat(run("n2", "PERSIST b")).isEqualTo("0");
        run("n2", "SET a 1 EX 600");

        c.node("n3").start();
        c.pass(20 * SECOND);
        assertThat(run("n2", "GETDEL a")).isEqualTo("1");
        c.node("n1").machine().clock().jump(3_600_000);
    }

    @Test
    void whatWasShownAsExpiredStaysSoInARegion() {
        start(SimulatedCluster.ofRegions("eu=3,us=1"), "eu3");
        run("eu1", "SET a 1 EX 100;HSETEX h EX 100 FIELDS 1 f 1;SET unseen 1 EX 100");
        c.node("eu1").machine().clock().jump(200_000);

        assertThat(run("eu2", "EXISTS a h")).isEqualTo("0");
        c.node("eu1").kill();
        c.pass(3 * SECOND);

        assertThat(run("eu2", "EXISTS a h")).isEqualTo("0");
        assertThat(run("eu2", "DEL unseen")).isEqualTo("1");
        c.node("eu1").machine().clock().jump(-200_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEYS a", "SCAN 0 MATCH a", "MULTI;KEYS a;EXEC", "MULTI;EXISTS a;KEYS a;EXEC"})
    void whatAListingHasLeftOutStaysExpired(String listing) {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "SET a 1 EX 8");
        assertThat(run("n1", listing)).isEqualTo("a");
        c.node("n1").machine().clock().jump(9_000);

        assertThat(run("n1", listing)).isNotEqualTo("a");
        c.node("n1").kill();
        c.pass(2 * SECOND);

        assertThat(run("n2", "DBSIZE")).isEqualTo("0");
        assertThat(run("n2", "EXISTS a")).isEqualTo("0");
        c.node("n1").machine().clock().jump(-9_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aListingAtANodeWithAWrongClockEndsNoKey(String node) {
        start(SimulatedCluster.of(3), "n3");
        run(node, "SET a 1 EX 100");
        c.node(node).machine().clock().jump(200_000);

        assertThat(run(node, "KEYS *")).isEqualTo("a");

        c.node(node).machine().clock().jump(-200_000);
        assertThat(run(node, "DEL a")).isEqualTo("1");
    }

    @Test
    void aNodeWithASlowClockListsNoKeyThatHasExpiredAtTheHome() {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "SET a 1 EX 1");
        c.pass(2 * SECOND);
        assertThat(run("n2", "EXISTS a")).isEqualTo("0");
        c.node("n2").machine().clock().jump(-5_000);

        assertThat(run("n2", "DBSIZE")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aFlushAtANodeWithAFastClockLeavesNoKey(String node) {
        start(SimulatedCluster.of(3), "n3");
        run(node, "SET a 1 EX 100");
        // So many bytes of keys are listed by pages.
        List<String> others = JOBS.stream().map(job -> job + "k".repeat(900)).toList();
        c.commanded(others.toArray(String[]::new));
        run(node, "MSET " + String.join(" 1 ", others) + " 1");
        c.node(node).machine().clock().jump(200_000);

        run(node, "FLUSHDB");

        c.node(node).machine().clock().jump(-200_000);
        assertThat(run(node, "EXISTS a")).isEqualTo("0");
    }

    @Test
    void withClocksThatAgreeAListingWritesNothingAndReadsWriteOnce() {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "SET a 1 PX 100");
        c.pass(200 * MILLI);

        assertThat(run("n1", "KEYS a")).isNotEqualTo("a");
        assertThat(c.node("n1").row("a").leaves()).hasSize(1);

        assertThat(run("n1", "GET a")).isEqualTo(PipelineAnswer.NIL);
        c.pass(200 * MILLI);
        List<Leaf> marked = c.node("n1").row("a").leaves();
        assertThat(run("n1", "GET a")).isEqualTo(PipelineAnswer.NIL);
        c.pass(200 * MILLI);
        assertThat(c.node("n1").row("a").leaves()).hasSize(2).isEqualTo(marked);
    }

    @Test
    void whatWasShownAsExpiredStaysSoWhenTheClocksAreSetBack() {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "SET a 1 PX 100;HSET h f 1;PEXPIRE h 100");
        c.pass(2 * SECOND);
        assertThat(run("n2", "EXISTS a h")).isEqualTo("0");

        c.nodes().forEach(node -> node.machine().clock().jump(-3_600_000));

        assertThat(run("n2", "EXISTS a h")).isEqualTo("0");
        c.node("n1").kill();
        c.pass(3 * SECOND);
        assertThat(run("n2", "EXISTS a h")).isEqualTo("0");
        assertThat(run("n2", "SET a 2 NX EX 10;GETDEL a")).isEqualTo("2");
        c.nodes().forEach(node -> node.machine().clock().jump(3_600_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET a;HLEN h", "EXISTS a h", "PERSIST a;HDEL h f", "MULTI;GET a;HLEN h;EXEC"})
    void whatASingleNodeHasShownAsExpiredStaysSoWhenItsClockIsSetBack(String finding) {
        start(SimulatedCluster.of(1), "n1");
        run("n1", "SET a 1 PX 100;HSET h f 1;PEXPIRE h 100");
        c.pass(2 * SECOND);
        assertThat(run("n1", finding)).isEqualTo("0");
        c.node("n1").kill();
        c.node("n1").machine().clock().jump(-3_600_000);
        c.node("n1").start();
        c.pass(3 * SECOND);

        assertThat(run("n1", "EXISTS a h")).isEqualTo("0");
        assertThat(run("n1", "SET a 2 NX EX 10;GETDEL a")).isEqualTo("2");
        c.node("n1").machine().clock().jump(3_600_000);
    }

    @Test
    void aReadKeepsTheRenewalOfAnotherRegion() {
        start(SimulatedCluster.ofRegions("eu=3,us=1"), "eu1");
        run("eu1", "SET a 1 EX 5");
        c.pass(2 * SECOND);
        c.cut("us1", "eu1", "eu2", "eu3");
        assertThat(run("us1", "PERSIST a")).isEqualTo("1");
        c.nodes().forEach(node -> node.machine().clock().jump(5_000));

        assertThat(run("eu1", "GET a")).isEqualTo(PipelineAnswer.NIL);

        c.heal();
        c.settle();
        assertThat(run("eu1", "GET a")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 33, 70})
    void workersAtASurvivingNodeGetEachJobOnceAndNoError(int jobsBeforeKill) {
        start(SimulatedCluster.of(3), "n3");
        CompletableFuture<?> workers = startWorkers("n2");
        c.passUntil(() -> taken.size() >= jobsBeforeKill);
        assertThat(taken).hasSizeLessThan(JOBS.size());

        c.node("n1").kill();

        c.await(workers);
        c.pass(20 * SECOND);
        assertThat(taken).containsExactlyInAnyOrderElementsOf(JOBS);
        assertThat(run("n2", "LLEN q")).isEqualTo("0");
    }

    /** The home dies with the worker whose pop has emptied the key. After a restart, only the disks know the pop. */
    @ParameterizedTest
    @CsvSource({"EXISTS q, true, 1", "DEL q, false, 0", "DEL q, true, 0", "FLUSHDB, false, 0"})
    void aDeleteAtTheNextHomeKeepsAPopFromBeingUndone(String command, boolean restarts, String length) {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "LPUSH q job");
        popWithoutSending("n1");
        for (String node : restarts ? List.of("n2", "n3") : List.<String>of()) {
            c.node(node).restart(SimulatedDisk::losePower);
            c.pass(5 * SECOND);
        }
        c.node("n1").kill();
        assertThat(run("n2", command + ";LLEN q")).isEqualTo("0");

        c.node("n1").start();
        c.awaitReady();
        sessions.sweepPops();
        c.pass(20 * SECOND);

        assertThat(run("n1", "LLEN q")).isEqualTo(length);
    }

    @ParameterizedTest
    @CsvSource({"n1, 1", "n2, 1", "n2, 2", "n3, 150"})
    void aDeleteOfTheClientApiKeepsAPopFromBeingUndone(String node, int jobs) {
        start(SimulatedCluster.of(3), "n3");
        run("n1", "LPUSH q " + String.join(" ", JOBS.subList(0, jobs)));
        popWithoutSending("n1");
        c.node(node).delete("q");
        c.node("n1").kill();
        c.pass(20 * SECOND);
        assertThat(run("n2", "LLEN q")).isEqualTo("0");
    }

    @Test
    void aDeleteEndsPendingPopsInOtherRegionsToo() {
        start(SimulatedCluster.ofRegions("eu=3,us=1"), "eu1");
        run("eu1", "LPUSH q a b c");
        IntStream.range(0, 3).forEach(_ -> popWithoutSending("eu2"));
        assertThat(c.node("us1").rows(PopRow.PREFIX)).hasSize(3);

        assertThat(run("us1", "DEL q")).isEqualTo("0");

        c.settle();
        assertThat(c.node("eu1").rows(PopRow.PREFIX)).isEmpty();
    }

    private void popWithoutSending(String node) {
        sessions.stall(c.node(node).machine(), new Pipeline(0, List.of("BRPOP q 0"), _ -> {}));
        c.pass(SECOND);
    }

    @Test
    void aCutBetweenRegionsReturnsNoJob() {
        start(SimulatedCluster.ofRegions("eu=3,us=1"), "eu1");
        CompletableFuture<?> workers = startWorkers("eu2");
        c.passUntil(() -> !c.node("us1").rows(PopRow.PREFIX).isEmpty());

        c.cut("us1", "eu1", "eu2", "eu3");

        c.await(workers);
        c.pass(70 * SECOND);
        c.heal();
        c.settle();
        assertThat(run("eu1", "LLEN q")).isEqualTo("0");
    }

    private void start(SimulatedCluster cluster, String survivor) {
        c = cluster;
        c.commanded("a", "b", "h", "q", "unseen");
        sessions = new RedisSessions(c.clientAt(survivor));
        sessions.sweepPops();
        c.pass(15 * SECOND);
    }

    private CompletableFuture<?> startWorkers(String node) {
        run(node, "LPUSH q " + String.join(" ", JOBS));
        return CommandRounds.all(IntStream.range(0, 4).mapToObj(_ -> work(node)));
    }

    private CompletableFuture<?> work(String node) {
        return send(node, "BRPOP q 1").thenCompose(job -> {
            if (job.equals(PipelineAnswer.NIL)) {
                return CompletableFuture.completedFuture(true);
            }
            taken.add(job);
            return work(node).thenApply(_ -> true);
        });
    }

    private String run(String node, String lines) {
        return c.await(send(node, lines));
    }

    /** Gives the last word of the replies, or else all that the client knows. */
    private CompletableFuture<String> send(String node, String lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(c.clientAt(node), new Pipeline(0, List.of(lines.split(";", -1)), _ -> {}), answer::complete);
        return answer.thenApply(
                all -> all.isDone() && !all.words().isEmpty() ? all.words().getLast() : all.toString());
    }
}
