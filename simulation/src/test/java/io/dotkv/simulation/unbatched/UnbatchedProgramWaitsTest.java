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
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts go on although another node has failed. The home is n1. */
@Tag("simulation")
class UnbatchedProgramWaitsTest {

    /** Node n3 gets no answers to its writes. */
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Format7() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real).on(Requests.Execute.class, call -> {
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
    void aScriptSpreadsTheWritesOfAFailedNodeThatItHasSeen(String node, String line) {
        ProgramClient client = clientAt(node);
        var _ = clientAt("n3").pipeline(List.of(line, line));
        c.pass(10 * MILLI);
        var script = client.script(List.of("k"), keyspace -> ProgramClient.call(keyspace, List.of(line)));
        c.pass(10 * MILLI);
        // These writes take the script's change to the engine, so that the home holds back all pulls.
        for (int key = 0; key < 30; key++) {
            var _ = c.node("n1").at(Consistency.QUORUM).beginPut("other" + key, "v");
        }
        c.pass(20 * MILLI);
        c.node("n3").kill();
        assertThat(script).isNotDone();
        c.pass(400 * MILLI);

        assertThat(script).isCompletedWithValue(Reply.of(3));
        assertThat(c.node("n2").row("k").leaves())
                .isEqualTo(c.node("n1").row("k").leaves());
    }
}
