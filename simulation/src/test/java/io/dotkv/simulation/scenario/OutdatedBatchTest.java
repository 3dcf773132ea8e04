package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A batch is committed at n1 and n3, and becomes stable at n1 and n2. Node n3 then sees only a later term. */
@Tag("simulation")
class OutdatedBatchTest {
    private final CompletableFuture<Boolean> mayRead = new CompletableFuture<>();
    private boolean losesBatches;
    private boolean losesPulls;

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return BatchFaults.losing(
                                    BatchFaults.withoutNews(
                                            real,
                                            () -> losesPulls && node.name().equals("n3")),
                                    () -> losesBatches && node.name().equals("n2"))
                            .on(Requests.Absorb.class, call -> losesPulls ? BatchFaults.lost() : real.call(call))
                            .on(Requests.Read.class, call -> switch (losesBatches ? node.name() : "") {
                                case "n1" -> BatchFaults.lost();
                                case "n3" -> mayRead.thenCompose(_ -> real.call(call));
                                default -> real.call(call);
                            });
                }
            }));

    @Test
    void aSlowGetThatHasReadAnotherReplicaBeforeSeesTheBatch() {
        c.commanded("k");
        ProgramClient client = new ProgramClient(c.node("n1"), UnaryOperator.identity());
        c.await(client.pipeline(List.of("get k")));
        losesBatches = true;
        losesPulls = true;
        assertThat(c.await(client.pipeline(List.of("set k v")))).containsExactly(Reply.OK);
        ScriptedNode reader = c.node("n2");
        var get = reader.replication()
                .read(new Operation.Read(Key.of("k"), Consistency.QUORUM, reader.deadlineNanos() + 10 * SECOND));
        c.pass(100 * MILLI);
        losesBatches = false;
        c.pass(6 * SECOND);
        assertThat(reader.has("k")).containsExactly("v");

        mayRead.complete(true);
        c.pass(100 * MILLI);
        losesPulls = false;

        assertThat(ScriptedNode.texts(c.done(get))).containsExactly("v");
    }
}
