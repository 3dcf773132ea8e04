package io.dotkv.simulation.unbatched;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Member;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.scenario.ProgramClient;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster begins to commit in batches when its last node is upgraded, in the middle of its clients' work. */
@Tag("simulation")
class FirstBatchesTest {
    private final List<Reply> replies = new ArrayList<>();
    private boolean isDrawing = true;
    private int batches;

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void commandsAndScriptsGiveEachNumberOnce(String last) {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Format7() {
            @Override
            boolean isUpgraded(Member member) {
                return !member.node().name().equals(last) || member.boot() > 1;
            }

            @Override
            public Storage storage(NodeId node, Storage real) {
                return new TamperedStorage(real).on(BatchCall.Replicate.class, call -> {
                    batches += call.batch() == null ? 0 : 1;
                    return real.call(call);
                });
            }
        }));
        c.commanded("k");
        List<String> lines = List.of("incr k");
        for (ScriptedNode node : c.nodes()) {
            node.machine().disk().slowDown(10 * MILLI);
            if (!node.name().equals(last)) {
                ProgramClient client = new ProgramClient(node, UnaryOperator.identity());
                draw(() -> client.pipeline(lines).thenApply(List::getFirst));
                draw(() -> client.script(List.of("k"), keyspace -> ProgramClient.call(keyspace, lines)));
            }
        }
        c.pass(SECOND);
        c.node(last).stop();
        assertThat(batches).isZero();

        c.node(last).start();
        c.pass(5 * SECOND);
        isDrawing = false;
        c.pass(6 * SECOND);

        assertThat(batches).isGreaterThan(100);
        assertThat(replies).filteredOn(Reply.Failed.class::isInstance).isEmpty();
        assertThat(replies)
                .hasSameElementsAs(IntStream.rangeClosed(1, replies.size())
                        .mapToObj(Reply::of)
                        .toList());
        c.close();
    }

    @Test
    void aSlowScriptNeedsNoTermBeforeThen() {
        try (SimulatedCluster c =
                SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Format7()))) {
            c.commanded("k");
            ProgramClient client = new ProgramClient(c.node("n1"), UnaryOperator.identity());

            var script = client.script(
                    List.of("k"),
                    keyspace -> ProgramClient.call(keyspace, List.of("incr k"))
                            .thenCompose(reply -> client.after(1_800 * MILLI, reply)));

            assertThat(c.await(script)).isEqualTo(Reply.of(1));
        }
    }

    private void draw(Supplier<CompletionStage<Reply>> increment) {
        var _ = increment.get().thenAccept(reply -> {
            replies.add(reply);
            if (isDrawing && reply instanceof Reply.Int) {
                draw(increment);
            }
        });
    }
}
