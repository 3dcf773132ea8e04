package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.scenario.ProgramClient.call;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A step of the layout changes a home only when the programs there have ended. */
@Tag("simulation")
class DrainBeforeMoveTest {

    private final List<String> drawn = new ArrayList<>();

    /** The planted fault: a home says at once that it has resigned. */
    private static final class NoDrain implements FaultHooks {
        @Override
        public Storage storage(NodeId node, Storage real) {
            Map<PartitionId, HomeEpoch> resigned = new TreeMap<>();
            return new TamperedStorage(real).on(HomeCall.Poll.class, call -> {
                call.requests().stream()
                        .filter(each -> each.action() == EpochRequest.Action.RESIGN)
                        .forEach(each -> resigned.merge(each.partition(), each.expected(), HomeEpoch::max));
                return real.call(call).thenApply(outcome -> outcome.map(answer -> claiming(resigned, call, answer)));
            });
        }

        private static HomeCall.PollAnswer claiming(
                Map<PartitionId, HomeEpoch> resigned, HomeCall.Poll call, HomeCall.PollAnswer answer) {
            List<HomePromise> promises = Streams.zip(
                            call.requests().stream(),
                            answer.promises().stream(),
                            (asked, right) -> new HomePromise(
                                    right.standing(),
                                    right.epochs(),
                                    resigned.getOrDefault(asked.partition(), HomeEpoch.NONE),
                                    right.isLeased()))
                    .toList();
            return new HomeCall.PollAnswer(promises, answer.avoided(), answer.isStopping(), answer.life());
        }
    }

    /** A fourth node ends the common home. When one of five nodes leaves, single partitions get other homes. */
    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "5, false", "5, true"})
    void scriptsThatReadAndThenWriteGiveNoNumberTwice(int nodes, boolean isPlanted) {
        SimulatedCluster c = SimulatedCluster.of(
                SimulatedCluster.Setup.of(nodes).withLateNodes(1).with(isPlanted ? new NoDrain() : FaultHooks.NONE));
        for (String node : List.of("n2", "n3")) {
            ProgramClient client = new ProgramClient(c.node(node), UnaryOperator.identity());
            for (String key : List.of("a", "b", "c", "d", "e", "f")) {
                c.commanded(key);
                draw(client, key);
            }
        }
        c.pass(SECOND);

        if (nodes == 3) {
            c.node("n4").start();
        } else {
            c.node("n1").leave();
        }
        c.pass(5 * SECOND);
        c.awaitMoves();
        // The homes spread after the moves.
        c.pass(12 * SECOND);

        assertThat(c.node("n2").replication().home().changes().handovers()).isPositive();
        assertThat(drawn).noneMatch(reply -> !isPlanted && reply.contains("Failed"));
        List<String> numbers =
                drawn.stream().filter(reply -> !reply.contains("Failed")).toList();
        assertThat(numbers.stream().distinct().count() < numbers.size()).isEqualTo(isPlanted);
    }

    private void draw(ProgramClient client, String key) {
        var _ = client.script(
                        List.of(key),
                        keyspace -> call(keyspace, List.of("strlen " + key))
                                .thenCompose(read -> client.after(200 * MILLI, read))
                                .thenCompose(read -> call(keyspace, List.of("append " + key + " x"))
                                        .thenApply(_ -> read)))
                .thenCompose(reply -> client.after(90 * MILLI, reply))
                .thenAccept(reply -> {
                    drawn.add(key + " " + reply);
                    draw(client, key);
                });
    }
}
