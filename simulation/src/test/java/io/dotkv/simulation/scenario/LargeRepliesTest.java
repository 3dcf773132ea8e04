package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies that wait for other replicas count as requests in flight. A node has room for ten of these. */
@Tag("simulation")
class LargeRepliesTest {
    private static final String VALUE = "v".repeat(100_000);
    private static final ReplicationSettings SETTINGS = ReplicationSettings.DEFAULTS.with(
            ReplicationSettings.DEFAULTS.requests().withMaxBytes(1 << 20, 1 << 20));

    private CompletableFuture<Boolean> commandsPass = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> pollsPass = CompletableFuture.completedFuture(true);
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(SETTINGS).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(Requests.Execute.class, call -> commandsPass.thenCompose(_ -> real.call(call)))
                            .on(HomeCall.Poll.class, call -> pollsPass.thenCompose(_ -> real.call(call)));
                }
            }));

    @BeforeEach
    void findTheHome() {
        c.commanded("k");
        c.pass(35 * SECOND);
        c.nodes().forEach(node -> c.await(begin(node.name(), "set k " + VALUE)));
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void readsWithoutRoomAreRefusedAndTheRoomComesBack(String node) {
        for (int round = 0; round < 2; round++) {
            assertThat(behindASlowLease(node, "get k"))
                    .filteredOn(reply -> !reply.equals(Reply.text(VALUE)))
                    .hasSize(5)
                    .allSatisfy(reply -> assertThat(reply).asString().contains("TRYAGAIN", "large replies"));
        }
    }

    @Test
    void writesKeepTheirReplies() {
        assertThat(behindASlowLease("n1", "getex k ex 1000")).containsOnly(Reply.text(VALUE));
    }

    private List<Reply> behindASlowLease(String node, String line) {
        c.pass(SECOND);
        c.await(begin(node, "strlen k"));
        commandsPass = new CompletableFuture<>();
        pollsPass = new CompletableFuture<>();
        var replies = Stream.generate(() -> begin(node, line)).limit(15).toList();
        c.pass(EpochRequest.LEASE_NANOS);
        commandsPass.complete(true);
        c.pass(50 * MILLI);
        pollsPass.complete(true);
        return replies.stream().map(c::await).toList();
    }

    private CompletionStage<Reply> begin(String node, String line) {
        return new ProgramClient(c.node(node), ProgramClient::withoutReservations)
                .pipeline(List.of(line))
                .thenApply(List::getFirst);
    }
}
