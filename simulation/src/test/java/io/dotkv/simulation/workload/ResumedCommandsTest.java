package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The home n1 has no room for segments, so a large command of a client at n2 commits several times. The home fails when
 * that command has committed its first changes of the key {@code k}.
 */
@Tag("simulation")
class ResumedCommandsTest {

    /** The preparation, the command with the reads that follow it, and their replies. */
    static final List<String> CASES = """
            DEL k | RPUSH k MANY;LINDEX k 1500;LINDEX k -1 | 17000 1500 16999
            RPUSH s LARGE | RENAME s k;LLEN k;EXISTS s | 200 0
            SADD k 5 9000 | SADD k MANY;SCARD k | 16998 17000
            RPUSH k MANY | LTRIM k 16990 -9;LRANGE k 0 -1 | 16990 16991
            ZADD k SCORED | ZREMRANGEBYSCORE k 1 16998;ZRANGE k 0 -1 | 16998 0 16999
            SADD s WIDE;SADD k a | ZUNIONSTORE k 2 s k;ZCARD k | 12001 12001
            SELECT 2;RPUSH k LARGE | SELECT 2;MOVE k 0;EXISTS k;SELECT 0;LLEN k | 1 0 200
            """.lines().toList();

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage storage(NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(
                                    BatchCall.SpillProgram.class,
                                    _ -> CompletableFuture.completedFuture(Outcome.done(BatchCall.Spilled.NOTHING)));
                }
            }));

    private final RedisSessions sessions = new RedisSessions(c.clientAt("n3"), 5 * SECOND, true);

    static Stream<Arguments> cases() {
        return IntStream.range(0, Soak.size(2, 2 * CASES.size()))
                .mapToObj(turn -> Arguments.of(CASES.get(turn % CASES.size()), turn));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theCommandGoesOnAtTheNextHome(String line, int turn) {
        String[] parts = line.split(" \\| ", -1);
        CompletableFuture<String> replies = begin(parts[0], parts[1]);
        c.pass(turn * MILLI / 4);
        assertThat(replies).isNotDone();
        failHome(c, turn);
        assertThat(c.await(replies)).isEqualTo(parts[2]);
    }

    static void failHome(SimulatedCluster c, int turn) {
        switch (turn % 5) {
            case 0 -> c.node("n1").kill();
            case 1 -> c.cut("n1", "n2", "n3");
            case 2 -> c.node("n1").restart(SimulatedDisk::losePower);
            case 3 -> c.node("n1").pause(3 * SECOND);
            default -> c.node("n1").stop();
        }
    }

    @Test
    void itStopsIfItsKeyWasChangedInBetween() {
        CompletableFuture<String> reply = begin("DEL k", "RPUSH k MANY");
        // The latch expires during the pause.
        c.node("n2").pause(4 * SECOND);
        assertThat(c.await(send("n3", "LSET k 0 other"))).isEmpty();
        assertThat(c.await(reply)).contains("UNKNOWN The command was applied in part");
        assertThat(Integer.parseInt(c.await(send("LLEN k")))).isLessThan(17_000);
    }

    @ParameterizedTest
    @CsvSource({"PERSIST k, 17001", "EXPIRE k 1000, UNKNOWN"})
    void longAfterItsInstantItGoesOnOnlyIfNothingCanExpire(String preparation, String expected) {
        CompletableFuture<String> reply = begin("RPUSH k a;" + preparation, "RPUSH k MANY");

        c.node("n1").kill();
        c.nodes().forEach(node -> node.machine().clock().jump(20_000));

        assertThat(c.await(reply)).startsWith(expected);
    }

    private CompletableFuture<String> begin(String preparation, String lines) {
        c.commanded("k", "s");
        c.clientAt("n3").history().commanded(DatabaseKeys.stored(2, Key.of("k")));
        c.await(send(preparation));
        c.pass(SECOND);
        Row before = c.node("n3").row("k");
        CompletableFuture<String> replies = send(lines);
        c.passUntil(() -> !c.node("n3").row("k").equals(before));
        return replies;
    }

    private CompletableFuture<String> send(String lines) {
        return send("n2", lines);
    }

    private CompletableFuture<String> send(String node, String lines) {
        return send(sessions, c.node(node), lines);
    }

    static CompletableFuture<String> send(RedisSessions sessions, ScriptedNode node, String lines) {
        List<String> all = Stream.of(lines.split(";", -1))
                .map(line -> Stream.of(line.split(" ", -1))
                        .map(ResumedCommandsTest::expanded)
                        .collect(Collectors.joining(" ")))
                .toList();
        return sessions.run(node.machine(), new Pipeline(0, all, _ -> {}).requests())
                .thenApply(
                        replies -> String.join(" ", PipelineAnswer.of(replies).words()))
                .toCompletableFuture();
    }

    private static String expanded(String word) {
        return switch (word) {
            case "MANY" -> numbered(17_000, "#");
            case "SCORED" -> numbered(17_000, "# #");
            case "WIDE" -> numbered(12_000, "#" + "x".repeat(500));
            case "LARGE" -> numbered(200, "#" + "x".repeat(70_000));
            default -> word;
        };
    }

    private static String numbered(int count, String pattern) {
        return numbered(count, pattern, " ");
    }

    static String numbered(int count, String pattern, String separator) {
        return IntStream.range(0, count)
                .mapToObj(number -> pattern.replace("#", Integer.toString(number)))
                .collect(Collectors.joining(separator));
    }
}
