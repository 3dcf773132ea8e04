package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A call waits for its home while the layout changes, and that home then fails. */
@Tag("simulation")
class LayoutBesideTakeoverTest {
    private final CompletableFuture<Boolean> sent = new CompletableFuture<>();
    private final FaultHooks losingOneCall = new FaultHooks() {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage real) {
            return new TamperedStorage(real)
                    .on(
                            Requests.Execute.class,
                            call -> sent.complete(true) ? new CompletableFuture<>() : real.call(call));
        }
    };

    @Test
    void theCallGoesToTheNextHome() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(losingOneCall));
        c.commanded("a");
        ClientPorts client = c.clientAt("n3");
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        new RedisSessions(client, 20 * SECOND, true)
                .send(client, new Pipeline(0, List.of("INCR a"), _ -> {}), answer::complete);
        c.await(sent);

        c.await(new DatabaseAdmin(client.nodes().getLast().endpoint().services().members())
                .setRule(5, PartitionRule.DATABASE));
        c.pass(5 * SECOND);
        assertThat(answer).isNotDone();
        c.cut("n1", "n2", "n3");

        assertThat(c.await(answer).words()).containsExactly("1");
        c.close();
    }
}
