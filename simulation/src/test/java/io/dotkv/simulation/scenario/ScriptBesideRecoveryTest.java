package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The home of a running script inherits its own epoch, and its catch-up needs a row that the script has written. */
@Tag("simulation")
class ScriptBesideRecoveryTest {
    private HomeEpoch epoch = HomeEpoch.NONE;

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real).on(BatchCall.Open.class, call -> {
                        call.epochs().values().forEach(opened -> epoch = opened);
                        return real.call(call);
                    });
                }
            }));

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void theScriptGivesWayAndRunsAgain(String node) {
        c.commanded("a", "b");
        CompletableFuture<Boolean> hasWritten = new CompletableFuture<>();
        ProgramClient client = new ProgramClient(c.node(node), UnaryOperator.identity());
        CompletionStage<Reply> script = client.script(
                List.of("a", "b"),
                keyspace -> ProgramClient.call(keyspace, List.of("incr a"))
                        .thenCompose(reply -> client.after(hasWritten.complete(true) ? 100 * MILLI : 0, reply))
                        .thenCompose(_ -> ProgramClient.call(keyspace, List.of("incr b", "incr a"))));
        c.await(hasWritten);
        c.done(c.node("n3")
                .replication()
                .write(new Operation.Write(
                        Key.of("a"),
                        new Mutation.Replace<>(Optional.of(Bytes.utf8("10")), Optional.empty()),
                        Consistency.QUORUM,
                        "put",
                        c.node("n3").deadlineNanos())));
        inherit();

        assertThat(c.await(script)).isEqualTo(Reply.of(12));
        assertThat(c.await(client.pipeline(List.of("get b")))).containsExactly(Reply.text("1"));
    }

    private void inherit() {
        List<EpochRequest> requests = IntStream.range(0, SimulatedCluster.PARTITIONS)
                .mapToObj(at -> new EpochRequest(
                        new PartitionId(at), EpochRequest.Action.INHERIT, epoch, epoch.next(epoch.home())))
                .toList();
        for (ScriptedNode each : c.nodes()) {
            var _ = each.machine()
                    .storage()
                    .call(new HomeCall.Poll(c.layout().version(), requests, List.of(), 0, each.deadlineNanos()));
        }
    }
}
