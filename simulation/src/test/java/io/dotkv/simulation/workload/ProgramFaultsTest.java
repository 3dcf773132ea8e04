package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whenever the home fails during a program, the clients of the other nodes get no error, and it runs once. */
@Tag("simulation")
class ProgramFaultsTest {

    private static final int DATABASE = 2;
    private static final String ADD = "EVALSHA ADD 1 @id @ data";

    /** The copies of a program begin at even intervals of its duration, so the fault meets them at all its steps. */
    private static final int COPIES = 16;

    private static final List<Sample> SAMPLES = List.of(
            new Sample("GET @id", ADD, "GET @id", "1 1"),
            new Sample("GET @id", ADD + ";" + ADD + ";" + ADD, "GET @id", "1 2 3 3"),
            new Sample("GET @id", "EVALSHA ADD 1 unused@ @ data", "GET @id", "1 1"),
            new Sample("GET @a", "MULTI;INCR @a;RPUSH @b x;EXEC", "GET @a;LLEN @b", "1 1 1 1"),
            new Sample("SET @a 1", "WATCH @a;MULTI;INCR @a;EXEC", "GET @a", "2 2|nil 1"),
            new Sample("SET @a 1", "MULTI;GET @a;LLEN @b;EXEC", "GET @a", "1 0 1"),
            new Sample("SET @b 1", "MULTI;INCR @a;DEL @b;KEYS @*;INCR @a;EXEC", "GET @a", "1 1 \\S+a 2 2"),
            new Sample("RPUSH @a x y", "LMOVE @a @b LEFT LEFT", "LLEN @a;LLEN @b", "x 1 1"),
            new Sample("RPUSH @a x y", "RENAME @a @b", "LLEN @a;LLEN @b", "0 2"),
            new Sample("GET @a", "MSETNX @a 1 @b 2", "MGET @a @b", "1 1 2"),
            new Sample("GET @a", "MSET @a 1 @b 2;DEL @a", "MGET @a @b", "1 nil 2"),
            new Sample("MSET @a 1 @b 2", "DEL @a @b @c", "EXISTS @a @b", "2 0"),
            new Sample("RPUSH @a " + "x ".repeat(99) + "x;SET @b 2", "DEL @a @b @c", "EXISTS @a @b", "2 0"),
            new Sample("GET @a", "MSET {@}a 1 {@}b 2", "MGET {@}a {@}b", "1 2"),
            new Sample("GET @a", "SELECT 3;FLUSHDB", "GET @a", "nil"));

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    private boolean hasTags;

    enum Fault {
        KILL,
        RESTART,
        STOP,
        SHORT_PAUSE,
        PAUSE,
        CUT,
        CUT_FROM_ONE,
        RESET
    }

    /**
     * Requests in which {@code @} stands for the name of a copy.
     *
     * @param words a pattern for the replies of the program and of its check
     */
    private record Sample(String preparation, String program, String check, String words) {}

    private record Copy(Sample sample, String name, CompletableFuture<PipelineAnswer> answer) {}

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @ParameterizedTest
    @EnumSource
    void inOneRegion(Fault fault) {
        c = SimulatedCluster.of(3);
        runAll(fault, "n1", List.of("n2", "n3"), true);
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "PAUSE", "RESET"})
    void whenScriptsStayAtTheirNodes(Fault fault) {
        c = SimulatedCluster.of(3);
        runAll(fault, "n1", List.of("n2", "n3"), false);
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "PAUSE", "RESET"})
    void inADatabaseOfAnotherRegion(Fault fault) {
        c = SimulatedCluster.ofRegions("eu=3,us=1");
        c.pass(35 * SECOND);
        ScriptedNode far = c.node("us1");
        c.await(new DatabaseAdmin(far.machine().endpoint().services().members()).setRegion(DATABASE, "eu"));
        c.passUntil(() -> far.agreed().settings().value().region(DATABASE).equals(new DatabaseRegion("eu", null)));
        runAll(fault, "eu1", List.of("us1"), true);
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "PAUSE"})
    void whenEachHashTagHasItsOwnHome(Fault fault) {
        c = SimulatedCluster.of(5);
        hasTags = true;
        c.await(new DatabaseAdmin(c.node("n1").machine().endpoint().services().members())
                .setRule(DATABASE, PartitionRule.SLOT));
        c.passUntil(() -> c.layout().rules().of(DATABASE) == PartitionRule.SLOT);
        c.pass(5 * SECOND);
        String home = c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.QUORUM, DATABASE, List.of(Bytes.utf8("{shared:}")))
                .orElseThrow()
                .name();
        runAll(
                fault,
                home,
                c.nodes().stream()
                        .map(ScriptedNode::name)
                        .filter(name -> !name.equals(home))
                        .toList(),
                true);
    }

    private void runAll(Fault fault, String home, List<String> clients, boolean forwards) {
        String first = clients.getFirst();
        sessions = new RedisSessions(c.clientAt(first), 5 * SECOND, forwards);
        List<Copy> copies = new ArrayList<>();
        for (Sample sample : SAMPLES) {
            for (int number = 0; number < COPIES; number++) {
                copies.add(new Copy(sample, "c" + copies.size() + ":", new CompletableFuture<>()));
            }
        }
        sendAll(home, copies, Sample::preparation);
        wordsOf(send(home, "SELECT 3;MSET a 1 b 2", ""));
        List<Long> durations =
                SAMPLES.stream().map(sample -> durationOf(sample, first)).toList();
        wordsOf(send(home, "SELECT 3;MSET a 1 b 2", ""));
        clients.forEach(node -> wordsOf(send(node, ADD, "warm:")));

        long faultNanos = 2 * Collections.max(durations);
        List<CompletableFuture<PipelineAnswer>> shared = new ArrayList<>();
        for (int at = 0; at < copies.size(); at++) {
            Copy copy = copies.get(at);
            String node = clients.get(at % clients.size());
            Runnable start = () -> {
                var _ = send(node, copy.sample.program, copy.name).thenAccept(copy.answer::complete);
                if (copy.sample.program.startsWith(ADD)) {
                    shared.add(send(node, copy.sample.program, "shared:"));
                }
            };
            long aheadNanos = durations.get(at / COPIES) * 3 / 2 * (at % COPIES) / COPIES;
            c.node(node).machine().endpoint().scheduler().schedule(start, faultNanos - aheadNanos);
        }
        c.pass(faultNanos);
        assertThat(copies).anyMatch(copy -> copy.answer.isDone()).anyMatch(copy -> !copy.answer.isDone());
        strike(fault, c.node(home), clients);
        copies.forEach(copy -> c.await(copy.answer));
        c.heal();
        c.node(home).start();
        c.pass(8 * SECOND);

        assertEachRanOnce(copies, first);
        List<String> ids =
                shared.stream().flatMap(each -> wordsOf(each).stream()).toList();
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(wordsOf(send(first, "GET @id;SELECT 3;DBSIZE", "shared:")))
                .containsExactly(Integer.toString(ids.size()), "0");
    }

    private void assertEachRanOnce(List<Copy> copies, String node) {
        List<List<String>> checks = sendAll(node, copies, Sample::check);
        List<String> wrong = new ArrayList<>();
        for (int at = 0; at < copies.size(); at++) {
            Copy copy = copies.get(at);
            String words =
                    String.join(" ", Iterables.concat(copy.answer.resultNow().words(), checks.get(at)));
            if (!words.matches(copy.sample.words)) {
                wrong.add(copy.name + " " + copy.sample.program + " > " + words);
            }
        }
        assertThat(wrong).isEmpty();
    }

    private long durationOf(Sample sample, String node) {
        String name = "trial" + c.nowNanos() + ":";
        wordsOf(send(node, sample.preparation, name));
        long beganNanos = c.nowNanos();
        wordsOf(send(node, sample.program, name));
        return c.nowNanos() - beganNanos;
    }

    private void strike(Fault fault, ScriptedNode home, List<String> clients) {
        switch (fault) {
            case KILL -> home.kill();
            case RESTART -> home.restart(SimulatedDisk::losePower);
            case STOP -> home.stop();
            case SHORT_PAUSE -> home.pause(1_600 * MILLI);
            case PAUSE -> home.pause(6 * SECOND);
            case CUT -> c.cut(home.name(), clients.toArray(String[]::new));
            case CUT_FROM_ONE -> c.cut(home.name(), clients.getFirst());
            case RESET -> c.disconnect(home.name(), clients.getFirst());
        }
    }

    private List<List<String>> sendAll(String node, List<Copy> copies, Function<Sample, String> lines) {
        List<CompletableFuture<PipelineAnswer>> sent = copies.stream()
                .map(copy -> send(node, lines.apply(copy.sample), copy.name))
                .toList();
        return sent.stream().map(this::wordsOf).toList();
    }

    private List<String> wordsOf(CompletableFuture<PipelineAnswer> sent) {
        PipelineAnswer answer = c.await(sent);
        assertThat(answer.isDone()).as("%s", answer).isTrue();
        return answer.words();
    }

    private CompletableFuture<PipelineAnswer> send(String node, String lines, String name) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        List<String> requests =
                List.of(lines.replace("@", hasTags ? "{" + name + "}" : name).split(";", -1));
        sessions.send(c.clientAt(node), new Pipeline(DATABASE, requests, _ -> {}), answer::complete);
        return answer;
    }
}
