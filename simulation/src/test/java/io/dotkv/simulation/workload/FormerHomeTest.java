package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The home n1 wakes from a pause with batches that no other replica has got, while n2 runs the commands. */
@Tag("simulation")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class FormerHomeTest {
    private static final int KEYS = 10;

    @AutoClose
    private SimulatedCluster c;

    private RedisSessions sessions;
    private RandomSource random;
    private final List<String> errors = new ArrayList<>();
    private final List<BatchId> undone = new ArrayList<>();
    private final Set<String> recovering = new TreeSet<>();
    private boolean losesBatches;
    private boolean isOver;

    static IntStream seeds() {
        return IntStream.range(0, Soak.size(2, 30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void itUndoesThemWithoutOutbiddingThePresentHome(int seed) {
        c = SimulatedCluster.overloaded(SimulatedCluster.Setup.of(5).with(hooks()), 80 * MILLI, seed);
        sessions = new RedisSessions(c.clientAt("n3"), 5 * SECOND, true);
        random = new SeededRandom(seed);
        for (int key = 0; key < KEYS; key++) {
            c.commanded("k" + key);
            for (ScriptedNode node : c.nodes()) {
                work(node, "INCR k" + key);
            }
        }
        c.pass(2 * SECOND);
        losesBatches = true;
        c.pass(200 * MILLI);
        c.node("n1").pause(4 * SECOND);
        losesBatches = false;
        c.pass(4 * SECOND);
        recovering.clear();
        undone.clear();

        c.pass(4 * SECOND);

        assertThat(recovering).isEmpty();
        assertThat(undone).isNotEmpty();
        isOver = true;
        c.pass(5 * SECOND);
        assertThat(errors).isEmpty();
    }

    private FaultHooks hooks() {
        return new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return BatchFaults.losing(real, () -> losesBatches && !caller.equals(node))
                        .on(BatchCall.Accept.class, call -> {
                            recovering.add(caller.name());
                            return real.call(call);
                        })
                        .on(BatchCall.Undo.class, call -> {
                            undone.addAll(call.ids());
                            return real.call(call);
                        });
            }
        };
    }

    private void work(ScriptedNode node, String command) {
        var _ = sessions.run(node.machine(), new Pipeline(0, List.of(command), _ -> {}).requests())
                .thenAccept(replies -> {
                    if (!node.name().equals("n1") && !PipelineAnswer.of(replies).isDone()) {
                        errors.add(
                                node.name() + ": " + PipelineAnswer.of(replies).words());
                    }
                    if (!isOver) {
                        node.machine().endpoint().in(random.nextInt(400) * MILLI, () -> work(node, command));
                    }
                });
    }
}
