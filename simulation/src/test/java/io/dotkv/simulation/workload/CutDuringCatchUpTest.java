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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A home reads a key at a quorum while it has no connection to one replica, and the other one is cut off just then. */
@Tag("simulation")
class CutDuringCatchUpTest {
    private boolean isDisconnected;
    private Runnable onRead = () -> {};

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real) {
                        @Override
                        public boolean isReachable() {
                            return !(isDisconnected && node.name().equals("n2")) && super.isReachable();
                        }
                    }.on(Requests.Read.class, call -> {
                        onRead.run();
                        return real.call(call);
                    });
                }
            }));

    @Test
    void theCommandGoesOnWithTheReplicaThatHasReturned() {
        c.commanded("k");
        isDisconnected = true;
        onRead = () -> {
            c.cut("n3", "n1", "n2");
            isDisconnected = false;
        };
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();

        new RedisSessions(c.clientAt("n1"), 5 * SECOND, true)
                .send(c.clientAt("n1"), new Pipeline(0, List.of("INCR k"), _ -> {}), answer::complete);

        assertThat(c.await(answer).words()).containsExactly("1");
        assertThat(isDisconnected).isFalse();
        c.heal();
    }
}
