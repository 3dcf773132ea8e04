package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Scripts at the level {@code TWO} with five replicas. That is below a quorum, so they have no epoch, but they need a
 * second replica. With five nodes, they run at n1.
 */
@Tag("simulation")
class ProgramsWithoutEpochTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** A replica does not hold its program back until a second one has it. */
        NO_HOLDING_BACK,
        /** Nobody sends a program that its coordinator has left. */
        NO_RESEND
    }

    private Planted planted = Planted.NOTHING;
    private boolean losesPrograms;

    /** Pulls from n1 bring only this partition, if there is one. */
    private @Nullable PartitionId onlyPartition;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup, Planted fault) {
        planted = fault;
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return caller.equals(node) ? own(real) : remote(node, real);
            }
        }));
        c.await(c.node("n1").admin().setReplicas(5));
        c.awaitMoves();
        KEYS.forEach(c::commanded);
        c.pass(35 * SECOND);
    }

    private Storage own(Storage real) {
        return new TamperedStorage(real)
                .on(
                        HomeCall.ListUnreplicated.class,
                        call -> planted == Planted.NO_RESEND
                                ? CompletableFuture.completedFuture(Outcome.done(List.of()))
                                : real.call(call))
                .on(
                        HomeCall.Commit.class,
                        call -> real.call(new HomeCall.Commit(
                                call.placement(),
                                call.holder(),
                                call.program(),
                                call.writes(),
                                call.holdsBack() && planted != Planted.NO_HOLDING_BACK,
                                call.deadlineNanos())));
    }

    private Storage remote(NodeId node, Storage real) {
        return new TamperedStorage(real) {
            @Override
            public CompletionStage<Outcome<Integer>> pull(
                    Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                return real.pull(
                        request,
                        message -> !node.name().equals("n1")
                                        || onlyPartition == null
                                        || message.partition().equals(onlyPartition)
                                ? taker.apply(message)
                                : CompletableFuture.completedFuture(true));
            }
        }.on(Requests.ApplyAll.class, call -> losesPrograms ? BatchFaults.lost() : real.call(call));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_HOLDING_BACK"})
    void noPartOfAScriptLeavesItsReplicaBeforeASecondOneHasAllOfIt(Planted fault) {
        start(SimulatedCluster.Setup.of(5).withDataLoss(), fault);
        ScriptedNode n1 = c.node("n1");
        c.await(clientAt(n1).pipeline(each("set KEY 0")));
        c.pass(SECOND);
        onlyPartition = c.partitionOf("a");
        leaveAt(n1, each("incr KEY"));
        var _ = clientAt(n1).pipeline(List.of("incr b"));
        var _ = n1.replication().read(new Operation.Read(Key.of("c"), Consistency.ALL, n1.deadlineNanos()));
        c.pass(20 * SECOND);
        n1.restart(_ -> {});
        c.pass(20 * SECOND);

        onlyPartition = null;
        n1.restart(SimulatedDisk::lose);
        c.settle();

        List<Reply> values = c.await(clientAt(c.node("n2")).pipeline(each("get KEY")));
        assertThat(values).contains(Reply.text("0"));
        assertThat(Set.copyOf(values).size() == 1).isEqualTo(fault == Planted.NOTHING);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_RESEND"})
    void aReplicaThatRestartsSendsItsLastScriptAgain(Planted fault) {
        start(SimulatedCluster.Setup.of(5), fault);
        leaveAt(c.node("n1"), each("set KEY new"));
        c.node("n1").kill();
        losesPrograms = false;
        onlyPartition = c.partitionOf("a");
        c.node("n1").start();
        c.pass(5 * SECOND);

        assertThat(c.nodes().subList(1, 5))
                .flatMap(node -> KEYS.stream().map(node::has).toList())
                .containsOnly(fault == Planted.NOTHING ? List.of("new") : List.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_RESEND"})
    void aReplicaThatLeavesKeepsItsPartitionUntilItHasSentItsLastScript(Planted fault) {
        start(SimulatedCluster.Setup.of(6), fault);
        ScriptedNode leaving = c.node(c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.TWO, 0, List.of(Bytes.utf8("a")))
                .orElseThrow()
                .name());
        leaveAt(leaving, List.of("rpush a x", "rpush a y"));

        c.await(leaving.machine().endpoint().services().members().leaveForGood(false));
        c.pass(20 * SECOND);
        assertThat(c.holdersOf("a")).contains(leaving.name());
        losesPrograms = false;
        c.pass(30 * SECOND);

        assertThat(leaving.machine().departure().isPresent()).isEqualTo(fault == Planted.NOTHING);
        if (fault == Planted.NOTHING) {
            assertThat(c.await(clientAt(c.node(c.holdersOf("a").getFirst())).pipeline(List.of("llen a"))))
                    .containsExactly(Reply.of(2));
        }
    }

    /** Runs a script whose writes reach no other replica. */
    private void leaveAt(ScriptedNode node, List<String> lines) {
        losesPrograms = true;
        assertThat(c.await(clientAt(node).script(List.of("a"), keyspace -> ProgramClient.call(keyspace, lines))))
                .asString()
                .contains("UNKNOWN");
    }

    private static ProgramClient clientAt(ScriptedNode node) {
        return new ProgramClient(node, UnaryOperator.identity(), Consistency.TWO);
    }

    private static List<String> each(String line) {
        return KEYS.stream().map(key -> line.replace("KEY", key)).toList();
    }
}
