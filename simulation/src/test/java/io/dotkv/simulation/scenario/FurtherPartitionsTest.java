package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node n3 recovers the partition of one key, and an old batch leads it to that of another, where n1 is at work. */
@Tag("simulation")
class FurtherPartitionsTest {
    private final List<CommandBatch> proposed = new ArrayList<>();
    private final List<BatchId> kept = new ArrayList<>();
    private final CompletableFuture<Boolean> hasExtended = new CompletableFuture<>();
    private final CompletableFuture<Boolean> homeAnswers = new CompletableFuture<>();
    private CompletableFuture<Boolean> othersGoOn = CompletableFuture.completedFuture(true);

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return caller.name().equals("n3") ? ofTheRecovery(node, real) : ofAnother(real);
                }
            }));

    private Storage ofTheRecovery(NodeId node, Storage real) {
        return new TamperedStorage(real)
                .on(BatchCall.Prepare.class, call -> {
                    if (call.partitions().size() == 1 || !node.name().equals("n1")) {
                        return real.call(call);
                    }
                    hasExtended.complete(true);
                    return homeAnswers.thenCompose(_ -> real.call(call));
                })
                .on(BatchCall.Accept.class, call -> {
                    kept.addAll(call.kept());
                    return real.call(call);
                });
    }

    private Storage ofAnother(Storage real) {
        return new TamperedStorage(real)
                .on(BatchCall.Prepare.class, call -> othersGoOn.thenCompose(_ -> real.call(call)))
                .on(BatchCall.Replicate.class, call -> {
                    if (call.batch() != null) {
                        proposed.add(call.batch());
                    }
                    return othersGoOn.thenCompose(_ -> real.call(call));
                });
    }

    @Test
    void theNewBatchOfThatHomeIsKept() {
        c.commanded("a", "b");
        ProgramClient client = new ProgramClient(c.node("n1"), UnaryOperator.identity());
        c.await(client.script(
                List.of("a", "b"), keyspace -> ProgramClient.call(keyspace, List.of("incr a", "incr b"))));
        c.pass(SECOND);
        var both = proposed.getLast().header().terms();
        assertThat(both).hasSize(2);
        othersGoOn = new CompletableFuture<>();
        hold("n1", 1_000, both);
        hold("n2", 1_000, both);
        hold("n3", 1_001, both.subMap(c.partitionOf("a"), true, c.partitionOf("a"), true));
        c.await(hasExtended);
        proposed.clear();
        var reply = client.pipeline(List.of("incr b"));
        c.pass(100 * MILLI);
        homeAnswers.complete(true);
        c.pass(100 * MILLI);
        othersGoOn.complete(true);

        assertThat(kept).contains(proposed.getFirst().id());
        assertThat(c.await(reply)).containsExactly(Reply.of(2));
    }

    private void hold(String node, long number, ImmutableSortedMap<PartitionId, Term> terms) {
        long layout = c.layout().version();
        var batch =
                new CommandBatch(new BatchId(proposed.getLast().id().origin(), number), terms, layout, null, List.of());
        c.await(c.node(node)
                .machine()
                .storage()
                .call(new BatchCall.Replicate(layout, batch, List.of(), List.of(), false, 0)));
    }
}
