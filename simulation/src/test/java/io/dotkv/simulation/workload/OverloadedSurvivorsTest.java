package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients of all nodes share their keys while the home, n1, has trouble. Those of the other nodes get no error. */
@Tag("simulation")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class OverloadedSurvivorsTest {
    private static final List<String> ROUNDS = List.of(
            "GET K",
            "INCR K",
            "INCR K",
            "MULTI;INCR K;UNWATCH;INCR K;EXEC",
            "WATCH K;MULTI;INCR K;EXEC",
            "MGET K L",
            "MULTI;INCR K;INCR L;EXEC");

    enum Trouble {
        RESETS,
        PARTIAL_CUT,
        REPLACEMENT
    }

    @AutoClose
    private SimulatedCluster c;

    private RedisSessions sessions;
    private RandomSource random;
    private final List<String> errors = new ArrayList<>();
    private boolean isOver;

    static Stream<Arguments> troubles() {
        return Stream.concat(
                Stream.of(
                        Arguments.of(Trouble.RESETS, 0),
                        Arguments.of(Trouble.REPLACEMENT, 2),
                        Arguments.of(Trouble.PARTIAL_CUT, 7),
                        Arguments.of(Trouble.PARTIAL_CUT, 8)),
                IntStream.range(10, Soak.size(10, 30))
                        .boxed()
                        .flatMap(seed -> Stream.of(Trouble.values()).map(trouble -> Arguments.of(trouble, seed))));
    }

    @ParameterizedTest
    @MethodSource("troubles")
    void noCommandMissesItsDeadline(Trouble trouble, int seed) {
        int nodes = seed % 3 == 2 ? 3 : 5;
        c = SimulatedCluster.overloaded(SimulatedCluster.Setup.of(nodes).withLateNodes(1), seed);
        sessions = new RedisSessions(c.clientAt("n3"), 5 * SECOND, true);
        random = new SeededRandom(seed);
        List<ScriptedNode> others = c.nodes().subList(1, nodes);
        for (int key = 0; key < 6; key++) {
            c.commanded("k" + key, "l" + key);
            for (ScriptedNode node : others) {
                work(node, key);
            }
        }
        c.pass(2 * SECOND);

        switch (trouble) {
            case RESETS -> {
                for (int reset = 0; reset < 3; reset++) {
                    others.forEach(node -> c.disconnect("n1", node.name()));
                    c.pass(SECOND);
                }
            }
            case PARTIAL_CUT -> {
                c.cut("n1", others.getLast().name());
                c.pass(6 * SECOND);
                c.heal();
            }
            case REPLACEMENT -> {
                c.nodes().getLast().start();
                c.pass(5 * SECOND);
                c.awaitMoves();
                c.node("n1").leave();
                c.pass(SECOND);
                c.awaitMoves();
            }
        }
        c.pass(3 * SECOND);
        isOver = true;
        c.pass(6 * SECOND);

        assertThat(errors).isEmpty();
    }

    private void work(ScriptedNode node, int key) {
        String round = ROUNDS.get(random.nextInt(ROUNDS.size() - (key < 3 ? 0 : 2)))
                .replace(" K", " k" + key)
                .replace(" L", " l" + key);

        var _ = sessions.run(node.machine(), new Pipeline(0, List.of(round.split(";", -1)), _ -> {}).requests())
                .thenAccept(replies -> {
                    if (!PipelineAnswer.of(replies).isDone()) {
                        errors.add(round + " at " + node.name() + " after " + c.nowNanos() / MILLI + " ms: "
                                + PipelineAnswer.of(replies).words());
                    }
                    if (!isOver) {
                        node.machine().endpoint().in(random.nextInt(400) * MILLI, () -> work(node, key));
                    }
                });
    }
}
