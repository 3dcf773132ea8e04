package io.dotkv.simulation.unbatched;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.scenario.ProgramClient;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script waits until a majority has a write that it has seen, and the node of that write has lost its answer. */
@Tag("simulation")
class UnbatchedLostAnswerTest {
    private final CompletableFuture<Outcome<List<Execution>>> answer = new CompletableFuture<>();
    private boolean losesNextAnswer;

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Format7() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real).on(Requests.Execute.class, call -> {
                        boolean isLost = losesNextAnswer;
                        losesNextAnswer = false;
                        return isLost ? real.call(call).thenCompose(_ -> answer) : real.call(call);
                    });
                }
            }));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRetryDoesNotWaitForTheScript(boolean isReset) {
        c.commanded("k");
        c.pass(35 * SECOND);
        ProgramClient near = new ProgramClient(c.node("n1"), UnaryOperator.identity());
        ProgramClient far = new ProgramClient(c.node("n2"), UnaryOperator.identity());
        c.await(far.pipeline(List.of("get k")));
        c.await(near.pipeline(List.of("get k")));

        losesNextAnswer = true;
        var single = far.pipeline(List.of("incr k"));
        c.pass(10 * MILLI);
        var script = near.script(List.of("k"), keyspace -> ProgramClient.call(keyspace, List.of("incr k")));
        c.pass(10 * MILLI);
        // These writes take the script's change to the engine, so that the home holds back all pulls.
        IntStream.range(0, 30).forEach(key -> {
            var _ = c.node("n1").at(Consistency.QUORUM).beginPut("other" + key, "v");
        });
        if (isReset) {
            c.disconnect("n1", "n2");
        }
        c.pass(300 * MILLI);
        answer.complete(Outcome.unknown("the connection broke"));
        c.pass(SECOND);

        assertThat(single).isCompletedWithValue(List.of(Reply.of(1)));
        assertThat(script).isCompletedWithValue(Reply.of(2));
        c.close();
    }
}
