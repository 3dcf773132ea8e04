package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node is down, so another one is the home of partitions with different replicas. Its answers change their order. */
@Tag("simulation")
class OnePartAtEachHomeTest {
    private final List<Runnable> answers = new ArrayList<>();
    private boolean holdsAnswers;

    @Test
    void aTransactionCommitsAtAllItsHomes() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(4).with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(
                                Requests.Execute.class,
                                call -> real.call(call)
                                        .thenApplyAsync(
                                                outcome -> outcome,
                                                holdsAnswers
                                                                && call.requests()
                                                                        .getFirst()
                                                                        .writes()
                                                        ? answers::add
                                                        : Runnable::run));
            }
        }));
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l");
        c.commanded(keys.toArray(String[]::new));
        List<String> lines = new ArrayList<>(List.of("MULTI", "EXEC"));
        lines.addAll(1, keys.stream().map(key -> "INCR " + key).toList());
        c.node("n4").kill();
        c.pass(40 * SECOND);
        holdsAnswers = true;

        for (String round : List.of("1", "2", "3")) {
            CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
            new RedisSessions(c.clientAt("n1"), 5 * SECOND, true)
                    .send(c.clientAt("n1"), new Pipeline(0, lines, _ -> {}), answer::complete);
            while (!answer.isDone()) {
                c.pass(SECOND / 50);
                while (!answers.isEmpty()) {
                    answers.removeLast().run();
                }
            }
            assertThat(answer.join().words()).hasSameSizeAs(keys).containsOnly(round);
        }
    }
}
