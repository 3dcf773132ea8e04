package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.ScriptedClient;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node n3 is cut off while it holds a batch, and never hears of its commit. */
@Tag("simulation")
class ReadsBesideBatchesTest {

    private Runnable onBatch = () -> {};

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage storage(NodeId node, Storage real) {
                    return new TamperedStorage(real).on(BatchCall.Replicate.class, call -> {
                        if (node.name().equals("n3") && call.batch() != null) {
                            onBatch.run();
                        }
                        return real.call(call);
                    });
                }
            }));

    private final RedisSessions sessions = new RedisSessions(c.clientAt("n1"));

    @Test
    void onlyReadsAtOneGoOnWithoutTheBatch() {
        c.commanded("k", "set");
        run(
                "SET k old",
                "SADD set" + IntStream.range(0, 200).mapToObj(n -> " m" + n).collect(Collectors.joining()));
        c.pass(2 * SECOND);
        ScriptedNode n3 = c.node("n3");
        ScriptedClient one = n3.at(Consistency.ONE);
        var before = List.of(one.content("k"), one.content("set"));
        onBatch = () -> c.cut("n3", "n1", "n2");
        run("MULTI", "SET k new", "SADD set more", "EXEC");
        onBatch = () -> {};
        c.pass(10 * SECOND);

        var ofQuorum = new Requests.Read(c.layout().version(), Key.of("k"), one.deadlineNanos());
        assertThat(c.await(n3.machine().storage().call(ofQuorum)))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.EXPIRED));
        assertThat(List.of(one.content("k"), one.content("set"))).isEqualTo(before);
        var scan = new Operation.Scan(
                Bytes.EMPTY, Optional.empty(), 10, Consistency.ONE, 1 << 20, true, one.deadlineNanos());
        assertThat(c.done(n3.replication().scan(scan)).entries()).hasSize(2);

        c.heal();
        c.pass(10 * SECOND);
        assertThat(List.of(one.content("k"), one.content("set"))).doesNotContainAnyElementsOf(before);
    }

    private void run(String... lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(c.clientAt("n1"), new Pipeline(0, List.of(lines), _ -> {}), answer::complete);
        assertThat(c.await(answer).isDone()).isTrue();
    }
}
