package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.local.LocalClientApi;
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
import org.junit.jupiter.params.provider.CsvSource;

/** The coordinator reserves the replies for which their caller has no room. It has room for about five of these. */
@Tag("simulation")
class LargeRepliesTest {
    private static final String VALUE = "v".repeat(100_000);
    private static final ReplicationSettings SETTINGS = ReplicationSettings.DEFAULTS.with(
            ReplicationSettings.DEFAULTS.requests().withMaxBytes(1 << 20, 1 << 20));

    private CompletableFuture<Boolean> commandsPass = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> pollsPass = CompletableFuture.completedFuture(true);
    private int largeReplies;
    private int mostLargeReplies;
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(SETTINGS).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(
                                    Requests.Execute.class,
                                    call -> counted(call, commandsPass.thenCompose(_ -> real.call(call))))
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
    @CsvSource({"n1, get k", "n2, get k", "n1, getex k ex 1000", "n2, getex k ex 1000"})
    void commandsWithoutRoomWaitForItAndTheRoomComesBack(String node, String line) {
        for (int round = 0; round < 3; round++) {
            assertThat(behindASlowLease(node, line)).hasSize(15).containsOnly(Reply.text(VALUE));
            assertThat(mostLargeReplies).isBetween(1, 5);
        }
    }

    @Test
    void aCommandUnderLatchesGivesUpBeforeTheyExpireAndChangesNothing() {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        commandsPass = held;
        var holdingAllRoom = begin("n2", "get k");
        c.pass(10 * MILLI);
        commandsPass = CompletableFuture.completedFuture(true);
        Clock clock = c.node("n2").machine().clock();
        long beganNanos = clock.monotonicNanos();
        List<Command> delete = List.of(Command.of(Verbs.named("getdel"), Key.of("k")));

        var results = c.await(new LocalClientApi(c.node("n2").replication(), clock)
                        .execute(
                                new RequestContext(Principal.ANONYMOUS, () -> "", "", "", TraceContext.NONE),
                                new RunCommands(
                                        delete,
                                        Consistency.QUORUM,
                                        new CommandId(1, 0),
                                        7,
                                        false,
                                        beganNanos + 5 * SECOND)))
                .orElseThrow();

        assertThat(results).singleElement().asString().contains("NotApplied", "OVERLOADED");
        assertThat(clock.monotonicNanos() - beganNanos).isLessThan(RunCommands.LATCH_MILLIS * MILLI);
        held.complete(true);
        assertThat(c.await(holdingAllRoom)).isEqualTo(Reply.text(VALUE));
    }

    /** A reply counts from the call that has room for it until its operation is answered. */
    private <T> CompletionStage<T> counted(Requests.Execute call, CompletionStage<T> answer) {
        if (call.maxReplyBytes() > VALUE.length()) {
            mostLargeReplies = Math.max(mostLargeReplies, ++largeReplies);
        }
        return answer;
    }

    private ClientApi counted(ClientApi real) {
        return new ClientApi() {
            @Override
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                return real.execute(context, operation).whenComplete((_, _) -> largeReplies--);
            }
        };
    }

    private List<Reply> behindASlowLease(String node, String line) {
        c.pass(SECOND);
        c.await(begin(node, "strlen k"));
        largeReplies = 0;
        mostLargeReplies = 0;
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
        return new ProgramClient(c.node(node), real -> counted(ProgramClient.withoutReservations(real)))
                .pipeline(List.of(line))
                .thenApply(List::getFirst);
    }
}
