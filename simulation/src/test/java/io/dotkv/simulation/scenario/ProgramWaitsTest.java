package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts go on although another node has failed, or a renewal of their latches is late. The home is n1. */
@Tag("simulation")
class ProgramWaitsTest {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private boolean holdsRenewals;
    private int runs;

    /** Node n3 gets no answers to its writes. */
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real).on(Requests.Execute.class, call -> {
                        if (holdsRenewals
                                && LatchRequest.is(
                                        LatchRequest.Action.RENEW,
                                        call.requests().getFirst())) {
                            return released.thenCompose(_ -> real.call(call));
                        }
                        return caller.name().equals("n3")
                                        && call.requests().getFirst().writes()
                                ? real.call(call).thenCompose(_ -> new CompletableFuture<>())
                                : real.call(call);
                    });
                }
            }));

    @BeforeEach
    void noHomeIsDoubted() {
        c.commanded("k", "j");
        c.pass(35 * SECOND);
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    private ProgramClient clientAt(String node) {
        ProgramClient client = new ProgramClient(c.node(node), UnaryOperator.identity());
        c.await(client.pipeline(List.of("get k")));
        return client;
    }

    @ParameterizedTest
    @CsvSource({"n1, incr k", "n2, incr k", "n1, rpush k a"})
    void aScriptDoesNotWaitForTheNodeWhoseWritesItHasSeen(String node, String line) {
        ProgramClient client = clientAt(node);
        var _ = clientAt("n3").pipeline(List.of(line, line));
        c.pass(10 * MILLI);
        var script = client.script(List.of("k"), keyspace -> ProgramClient.call(keyspace, List.of(line)));
        c.pass(50 * MILLI);

        assertThat(script).isCompletedWithValue(Reply.of(3));
        assertThat(c.node("n2").row("k").leaves())
                .isEqualTo(c.node("n1").row("k").leaves());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aProgramWhoseCommandsHaveKeptItsLatchOutlastsALateRenewal(String node) {
        ProgramClient client = clientAt(node);
        holdsRenewals = true;
        var script = client.script(List.of("k"), keyspace -> {
            CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.NIL);
            for (int step = 0; step < 8; step++) {
                last = last.thenCompose(_ -> keyspace.commitSoFar())
                        .thenCompose(_ -> client.after(500 * MILLI, Reply.OK))
                        .thenCompose(_ -> ProgramClient.call(keyspace, List.of("incr k")));
            }
            return last;
        });
        c.pass(3 * SECOND);
        released.complete(null);

        assertThat(c.await(script)).isEqualTo(Reply.of(8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "j"})
    void aScriptWhoseLatchHasExpiredRunsAgainEvenIfItHasThatLatchBack(String written) {
        ProgramClient client = clientAt("n2");
        ProgramClient other = clientAt("n1");
        holdsRenewals = true;
        var script = client.script(
                List.of("k"),
                keyspace -> ProgramClient.call(keyspace, List.of("get k"))
                        .thenCompose(read -> client.after(++runs == 1 ? 4 * SECOND : 0, read))
                        .thenCompose(read -> ProgramClient.call(keyspace, List.of("set " + written + " mine"))
                                .thenApply(_ -> read)));
        c.pass(100 * MILLI);
        assertThat(c.await(other.pipeline(List.of("set k theirs")))).containsExactly(Reply.OK);
        released.complete(null);

        assertThat(c.await(script)).isEqualTo(Reply.text("theirs"));
        assertThat(runs).isEqualTo(2);
    }
}
