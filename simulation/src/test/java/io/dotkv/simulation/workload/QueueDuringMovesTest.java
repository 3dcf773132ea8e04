package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts wait in line for keys at several homes, while one of four nodes leaves and the keys get a common home. */
@Tag("simulation")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class QueueDuringMovesTest {
    private static final String SCRIPT = "EVALSHA MARK 8 q:a q:b q:c q:d q:e q:waiting q:active q:done q: x";

    @AutoClose
    private SimulatedCluster c;

    private RedisSessions sessions;
    private final List<String> errors = new ArrayList<>();
    private long answeredNanos;
    private long longestStandstillNanos;
    private int waiting;
    private boolean isOver;

    static IntStream seeds() {
        return IntStream.range(4, Soak.size(6, 24));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noScriptFailsAndTheLineKeepsMoving(int seed) {
        c = SimulatedCluster.overloaded(SimulatedCluster.Setup.of(3).withLateNodes(1), seed);
        sessions = new RedisSessions(c.clientAt("n3"), 5 * SECOND, true);
        c.commanded("q:waiting", "q:active", "q:done");
        c.node("n4").start();
        c.pass(5 * SECOND);
        c.awaitMoves();
        c.pass(12 * SECOND);
        answeredNanos = c.nowNanos();
        for (int client = 0; client < 12; client++) {
            work(c.nodes().get(1 + client % 3));
        }
        c.pass(2 * SECOND);

        c.node("n1").leave();
        c.pass(SECOND);
        c.awaitMoves();
        c.pass(3 * SECOND);

        isOver = true;
        c.pass(10 * SECOND);

        assertThat(errors).isEmpty();
        assertThat(waiting).isZero();
        assertThat(longestStandstillNanos).isLessThan(4 * SECOND);
    }

    private void work(ScriptedNode node) {
        waiting++;
        var _ = sessions.run(node.machine(), new Pipeline(0, List.of(SCRIPT), _ -> {}).requests())
                .thenAccept(replies -> {
                    if (!PipelineAnswer.of(replies).isDone()) {
                        errors.add(c.nowNanos() / MILLI + " ms: "
                                + PipelineAnswer.of(replies).words());
                    }
                    waiting--;
                    longestStandstillNanos = Math.max(longestStandstillNanos, c.nowNanos() - answeredNanos);
                    answeredNanos = c.nowNanos();
                    if (!isOver) {
                        node.machine().endpoint().in(50 * MILLI, () -> work(node));
                    }
                });
    }
}
