package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The home n1 has run a command of n2 without an answer, and is replaced. The command must not count twice. */
@Tag("simulation")
class RepeatedCommandsTest {
    private final CompletableFuture<Outcome<List<Execution>>> lostAnswer = new CompletableFuture<>();
    private boolean losesNextAnswer;
    private boolean losesPulls;
    private BiPredicate<String, String> losesBatches = (_, _) -> false;

    /** The polls between n1 and the others find no replica, so n1 is replaced and does not learn of it. */
    private boolean isN1Missed;

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return BatchFaults.losing(real, () -> losesBatches.test(caller.name(), node.name()))
                            .on(Requests.Execute.class, call -> {
                                boolean isLost = losesNextAnswer;
                                losesNextAnswer = false;
                                var answer = real.call(call);
                                return isLost ? lostAnswer : answer;
                            })
                            .on(
                                    HomeCall.Poll.class,
                                    call -> isN1Missed
                                                    && caller.name().equals("n1")
                                                            != node.name().equals("n1")
                                            ? FenceTest.absent(call)
                                            : real.call(call))
                            .on(
                                    Requests.Absorb.class,
                                    call -> losesPulls
                                            ? CompletableFuture.completedFuture(Outcome.done(0))
                                            : real.call(call));
                }
            }));

    @BeforeEach
    void findTheHome() {
        c.commanded("k");
        c.pass(35 * SECOND);
        c.nodes().forEach(node -> run(node.name(), "get k"));
    }

    @AfterEach
    void nothingIsViolated() {
        endFaults();
        c.close();
    }

    @ParameterizedTest
    @CsvSource({
        "set k old, del k, set k new nx, get k, new, 1",
        "set k old, getdel k, set k new nx, get k, new, old",
        "set k old, set k a, append k b, get k, ab, ''",
        "del k, set k a nx, set k b xx, get k, b, ''",
        "hset k f old, hdel k f, hsetnx k f new, hget k f, new, 1"
    })
    void aCommandIsNotRepeatedIfALaterWriteRestsOnIt(
            String before, String unanswered, String later, String read, String value, String reply) {
        run("n1", before);
        CompletionStage<Reply> first = killHomeAfter(unanswered, later);

        assertThat(String.join(" ", PipelineAnswer.of(List.of(answerOf(first))).words()))
                .isEqualTo(reply);
        assertThat(run("n3", read)).isEqualTo(Reply.text(value));
    }

    @Test
    void norIsItRepeatedInALargeCollection() {
        run("n1", hashWith(2000));

        assertThat(answerOf(killHomeAfter("hdel k f", "hsetnx k f new"))).isEqualTo(Reply.of(1));
        assertThat(run("n3", "hget k f")).isEqualTo(Reply.text("new"));
    }

    @Test
    void norIsItRepeatedOnceTheNextHomeHasReplacedThatWrite() {
        run("n1", "set k old");
        CompletionStage<Reply> first = killHomeAfter("del k", "set k new nx");
        assertThat(run("n3", "get k")).isEqualTo(Reply.text("new"));
        assertThat(run("n3", "set k newer")).isEqualTo(Reply.OK);

        assertThat(answerOf(first)).isEqualTo(Reply.of(1));
        assertThat(run("n3", "get k")).isEqualTo(Reply.text("newer"));
    }

    @Test
    void aPushKeepsItsPlaceBeforeALaterOne() {
        assertThat(answerOf(killHomeAfter("rpush k a", "rpush k b"))).isEqualTo(Reply.of(1));
        assertThat(PipelineAnswer.of(List.of(run("n3", "lrange k 0 -1"))).words())
                .containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"n2, false", "n2, true", "n3, false"})
    void noNumberIsGivenTwiceWhenAFirstAttemptReturnsWithItsNode(String home, boolean isScript) {
        returnWithAFirstAttempt(home);
        c.node("n2").machine().endpoint().scheduler().schedule(() -> losesPulls = false, 8 * SECOND);

        for (int number = 2; number < 62; number++) {
            Reply reply = isScript
                    ? c.await(clientAt("n2").script(List.of("k"), keys -> ProgramClient.call(keys, List.of("incr k"))))
                    : run("n2", "incr k");
            assertThat(reply).isEqualTo(Reply.of(number));
            c.pass(200 * MILLI);
        }
    }

    @Test
    void theKeyIsServedIfThatNodeFailsAgain() {
        returnWithAFirstAttempt("n2");
        c.node("n1").kill();
        losesPulls = false;

        assertThat(run("n2", "get k")).isEqualTo(Reply.text("1"));
    }

    @Test
    void aLaterHomeCountsOnAlthoughItHasMissedAWriteThatTheRepeatHasSeen() {
        losesPulls = true;
        losesBatches = (_, to) -> to.equals("n3");
        assertThat(run("n1", "incr k")).isEqualTo(Reply.of(1));
        c.node("n1").kill();
        endFaults();
        losesNextAnswer = true;
        assertThat(answerOf(begin("n2", "incr k"))).isEqualTo(Reply.of(2));
        attractHomeTo("n3");

        assertThat(run("n3", "incr k")).isEqualTo(Reply.of(3));
    }

    /** Only n1 has the first attempt of an increment. It is back, and has clients, but no pulls arrive yet. */
    private void returnWithAFirstAttempt(String home) {
        losesBatches = (from, _) -> from.equals("n1");
        assertThat(answerOf(killHomeAfter("incr k", "get {k}other"))).isEqualTo(Reply.of(1));
        endFaults();
        attractHomeTo(home);
        losesPulls = true;
        c.node("n1").start();
        for (int read = 0; read < 100; read++) {
            var _ = begin("n1", "get k");
            c.pass(50 * MILLI);
        }
    }

    private void attractHomeTo(String node) {
        for (int read = 0; read < 900; read++) {
            run(node, "get {k}other");
            c.pass(100 * MILLI);
        }
        assertThat(c.node(node).replication().home().current(Consistency.QUORUM))
                .contains(new NodeId(node));
    }

    @ParameterizedTest
    @CsvSource({"set k late", "del k"})
    void aFirstAttemptThatHasWaitedForALatchReplacesNoWriteOfTheNextHome(String line) {
        run("n1", "set k old");
        overtake(line, "set k new");

        assertThat(run("n3", "get k")).isEqualTo(Reply.text("new"));
    }

    @ParameterizedTest
    @CsvSource({"1, hset k f late", "1, hdel k f", "2000, hset k f late", "2000, hdel k f", "2000, del k"})
    void norDoesItReplaceAField(int otherFields, String line) {
        run("n1", hashWith(otherFields));
        overtake(line, "hset k f new");

        assertThat(run("n3", "hget k f")).isEqualTo(Reply.text("new"));
    }

    @ParameterizedTest
    @CsvSource({"1, hdel k f", "1, del k", "2000, hdel k f", "2000, del k"})
    void norDoesItBringADeletedFieldBack(int otherFields, String delete) {
        run("n1", hashWith(otherFields));
        overtake("hset k f late", delete);

        assertThat(run("n3", "hexists k f")).isEqualTo(Reply.of(0));
    }

    @Test
    void norDoesItBringADeletedStringBack() {
        run("n1", "set k old");
        overtake("set k late", "del k");

        assertThat(run("n3", "exists k")).isEqualTo(Reply.of(0));
    }

    @ParameterizedTest
    @CsvSource({"1, hdel k f", "1, del k", "2000, hdel k f", "2000, del k"})
    void aFirstAttemptThatReturnsWithItsNodeBringsNoDeletedFieldBack(int otherFields, String delete) {
        run("n1", hashWith(otherFields));
        losesBatches = (from, _) -> from.equals("n1");
        assertThat(answerOf(killHomeAfter("hset k f twice", "get {k}other"))).isEqualTo(Reply.of(0));
        assertThat(run("n3", delete)).isEqualTo(Reply.of(1));

        endFaults();
        c.node("n1").start();
        c.settle();

        assertThat(run("n3", "hexists k f")).isEqualTo(Reply.of(0));
    }

    private static String hashWith(int otherFields) {
        return IntStream.range(0, otherFields)
                .mapToObj(field -> " f" + field + " v")
                .collect(Collectors.joining("", "hset k f old", ""));
    }

    /** A command waits at n1 until the next home has repeated it, and has run a later one. */
    private void overtake(String line, String later) {
        ProgramClient holder = clientAt("n1");
        var script = holder.script(List.of("k"), _ -> holder.after(3 * SECOND, Reply.OK));
        c.pass(20 * MILLI);
        losesNextAnswer = true;
        CompletionStage<Reply> first = begin("n2", line);
        c.pass(20 * MILLI);
        isN1Missed = true;
        losesPulls = true;
        losesBatches = (from, to) -> from.equals("n2") && to.equals("n1");
        c.pass(SECOND);
        assertThat(answerOf(first)).isIn(Reply.OK, Reply.of(0), Reply.of(1));
        assertThat(run("n3", later)).isIn(Reply.OK, Reply.of(0), Reply.of(1));
        c.await(script);
        c.pass(SECOND);

        endFaults();
        c.settle();
    }

    private void endFaults() {
        isN1Missed = false;
        losesPulls = false;
        losesBatches = (_, _) -> false;
    }

    private CompletionStage<Reply> killHomeAfter(String unanswered, String later) {
        losesPulls = true;
        losesNextAnswer = true;
        CompletionStage<Reply> first = begin("n2", unanswered);
        c.pass(20 * MILLI);
        var _ = begin("n1", later);
        c.pass(20 * MILLI);
        c.node("n1").kill();
        losesPulls = false;
        return first;
    }

    private Reply answerOf(CompletionStage<Reply> first) {
        lostAnswer.complete(Outcome.unknown("the connection broke"));
        return c.await(first);
    }

    private ProgramClient clientAt(String node) {
        return new ProgramClient(c.node(node), UnaryOperator.identity());
    }

    private CompletionStage<Reply> begin(String node, String line) {
        return clientAt(node).pipeline(List.of(line)).thenApply(List::getFirst);
    }

    private Reply run(String node, String line) {
        return c.await(begin(node, line));
    }
}
