package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.program.RecordSlots;
import io.dotkv.storage.shard.EngineHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of a real storage for single calls about batches, which random faults seldom need. The home is n1. */
@Tag("simulation")
class BatchCallsTest {
    private final List<BatchCall.Replicate> sent = new ArrayList<>();
    private final List<Outcome<Boolean>> commits = new ArrayList<>();
    private UnaryOperator<CallTicket> ofFirstCommit = UnaryOperator.identity();
    private boolean cancelsFirstCommit;
    private boolean raisesFence;
    private boolean forgetsHolds;
    private boolean othersHaveEndedEpoch;
    private String slow = "";
    private final CompletableFuture<Boolean> mayAccept = new CompletableFuture<>();
    private int prepares;
    private Consumer<Engine> atStart = _ -> {};

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).withDataLoss().with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine real) {
                    atStart.accept(real);
                    return real;
                }

                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(BatchCall.Replicate.class, call -> {
                                if (call.batch() != null) {
                                    sent.add(call);
                                }
                                return forgetsHolds && call.batch() != null
                                        ? BatchFaults.acknowledged(call)
                                        : real.call(call);
                            })
                            .on(BatchCall.Prepare.class, call -> {
                                prepares += caller.equals(node) ? 1 : 0;
                                if (othersHaveEndedEpoch && !caller.equals(node)) {
                                    return CompletableFuture.completedFuture(Outcome.refused(
                                            new Refusal(Refusal.Reason.STALE_PLACEMENT, 0, "the epoch has ended")));
                                }
                                return node.name().equals(slow) ? BatchFaults.lost() : real.call(call);
                            })
                            .on(
                                    BatchCall.Accept.class,
                                    call -> (node.name().equals(slow)
                                                    ? mayAccept.thenCompose(_ -> real.call(call))
                                                    : real.call(call))
                                            .thenApply(outcome -> outcome.map(it -> raisesFence
                                                    ? new BatchCall.Accepted(
                                                            1_000, it.known(), it.receipts(), it.since())
                                                    : it)))
                            .on(
                                    BatchCall.CommitProgram.class,
                                    call -> (commits.isEmpty() ? firstCommit(call, real) : real.call(call))
                                            .whenComplete((outcome, _) -> commits.add(outcome)));
                }
            }));

    @BeforeEach
    void useOneKey() {
        c.commanded("k");
    }

    private CompletionStage<Outcome<Boolean>> firstCommit(BatchCall.CommitProgram call, Storage home) {
        CallTicket ticket = ofFirstCommit.apply(call.receipts().getFirst().ticket());
        var use = call.epochs().firstEntry();
        CompletionStage<?> before = cancelsFirstCommit
                ? home.call(new BatchCall.FindReceipt(
                        call.placement(), use.getKey(), use.getValue(), ticket, call.deadlineNanos()))
                : CompletableFuture.completedFuture(true);
        return before.thenCompose(_ -> home.call(new BatchCall.CommitProgram(
                call.placement(),
                call.holder(),
                call.program(),
                call.writes(),
                call.epochs(),
                List.of(CallReceipt.answered(ticket, Bytes.EMPTY)),
                call.deadlineNanos())));
    }

    @Test
    void aHomeThatNoReplicaSupportsPromisesItselfNoTerm() {
        othersHaveEndedEpoch = true;
        var replies = new ProgramClient(c.node("n1"), UnaryOperator.identity()).pipeline(List.of("incr k"));
        c.pass(SECOND);
        assertThat(prepares).isZero();

        othersHaveEndedEpoch = false;
        assertThat(c.await(replies)).containsExactly(Reply.of(1));
    }

    @Test
    void aHomeKeepsItsNewBatchThatALaterTermHasOvertaken() {
        write();
        c.pass(SECOND);
        List.of("n2", "n3").forEach(node -> call(node, prepare(c.layout().version(), Map.of())));

        var script = client("n2").script(List.of("k"), keyspace -> ProgramClient.call(keyspace, List.of("append k !")));

        assertThat(c.await(script)).isEqualTo(Reply.of(2));
        assertThat(commits).containsExactly(Outcome.done(true));
    }

    @Test
    void aProgramWithACancelledTicketIsUndone() {
        cancelsFirstCommit = true;
        assertThatAScriptRunsAgain();
    }

    @Test
    void aProgramIsUndoneIfTheReplicasMayHaveForgottenItsCancellation() {
        ofFirstCommit = ticket -> new CallTicket(ticket.sender(), ticket.number(), ticket.floor(), 0);
        assertThatAScriptRunsAgain();
    }

    private void assertThatAScriptRunsAgain() {
        assertThat(c.await(client("n2")
                        .script(List.of("k"), keyspace -> ProgramClient.call(keyspace, List.of("incr k", "incr k")))))
                .isEqualTo(Reply.of(2));
        assertThat(commits).containsExactly(Outcome.done(false), Outcome.done(true));
    }

    @Test
    void aRecoveryBeginsAgainIfAFenceHintsAtALostDisk() {
        raisesFence = true;
        write();

        assertThat(prepares).isEqualTo(2);
    }

    @Test
    void aNewHomeAwaitsTheReceiptsOfAReplicaThatHasNotPromised() {
        slow = "n3";
        var reply = client("n1").pipeline(List.of("set k v"));
        c.passUntil(() -> prepares > 0);
        c.pass(400 * MILLI);
        assertThat(reply).isNotDone();
        mayAccept.complete(true);

        assertThat(c.await(reply)).containsExactly(Reply.OK);
    }

    @Test
    void holdersThatHaveLostABatchAreNotTakenForSlow() {
        forgetsHolds = true;
        write();
        c.pass(5 * SECOND);

        assertThat(call("n1", new BatchCall.ListHeld(0))).isEqualTo(Outcome.done(List.of()));
    }

    @Test
    void noTermIsAcceptedWithoutItsKeptBatches() {
        var accept = new BatchCall.Accept(
                c.layout().version(),
                new Term(1, 3),
                ImmutableSortedSet.of(c.partitionOf("k")),
                List.of(new BatchId(new Actor(1, 1), 1)),
                List.of(),
                false,
                0);

        assertThat(call("n2", accept)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void noTermIsPromisedForAnotherEpochOrAnUnknownLayout() {
        write();
        long layout = c.layout().version();

        assertThat(refusalOf(prepare(layout, Map.of(c.partitionOf("k"), new HomeEpoch(9, 3))))
                        .cause())
                .isEqualTo(Refusal.Cause.EPOCH_ENDED);
        assertThat(refusalOf(prepare(layout + 1, Map.of())).reason()).isEqualTo(Refusal.Reason.STALE_PLACEMENT);
    }

    @Test
    void theErrorOfAHomeWithoutATermBlamesNoLayout() {
        write();
        ScriptedNode home = c.node("n1");
        call("n1", prepare(c.layout().version(), Map.of()));
        var find = new BatchCall.FindReceipt(
                c.layout().version(),
                c.partitionOf("k"),
                new HomeEpoch(1, 1),
                new CallTicket(1, 1, 1, 1),
                home.deadlineNanos());

        assertThat(FailureMessages.refused("The call", home.id(), ((Outcome.Refused<?>) call("n1", find)).refusal())
                        .message())
                .contains("have yet to decide")
                .doesNotContain("layout");
    }

    @Test
    void aLateBatchOfARetiredActorIsNotHeld() {
        Actor origin = write().id().origin();
        c.node("n1").restart(_ -> {});
        c.passUntil(() -> c.node("n2").agreed().retirements().floorOf(origin.node()) > origin.boot());
        c.pass(SECOND);

        assertThat(refusalOf(sent.getFirst()).reason()).isEqualTo(Refusal.Reason.RETIRED);
    }

    @Test
    void aBatchThatHasSeenAnUnsyncedWriteLeavesAfterTheSync() {
        write();
        c.pass(100 * MILLI);
        sent.clear();
        c.node("n1").machine().disk().slowDown(50 * MILLI);
        ProgramClient atOne = new ProgramClient(c.node("n1"), UnaryOperator.identity(), Consistency.ONE);
        var _ = atOne.pipeline(List.of("set k first"));
        c.pass(MILLI);
        var unsynced = atOne.pipeline(List.of("set k second"));
        c.pass(MILLI);
        var _ = client("n1").pipeline(List.of("append k !"));
        c.passUntil(() -> !sent.isEmpty());
        c.pass(MILLI);

        assertThat(unsynced).isDone();
    }

    @ParameterizedTest
    @CsvSource({"7, 8", "8, 7"})
    void ofTwoRecordsOfABatchTheOneWithTheLaterTermCounts(int first, int second) {
        CommandBatch batch = write();
        restartWith(
                batch.in(new Term(first, 1)).encode(),
                batch.in(new Term(second, 1)).encode());

        assertThat(call("n2", new BatchCall.Fetch(batch.id(), 0))
                        .map(held -> held.orElseThrow().header()))
                .isEqualTo(Outcome.done(batch.header().in(new Term(8, 1))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWithADamagedRecordDoesNotVote(boolean isDamaged) {
        CommandBatch batch = write();
        restartWith(isDamaged ? Bytes.utf8("damaged") : batch.encode());

        assertThat(call("n2", new Requests.Clocks(Set.of(c.partitionOf("k"))))
                        .map(all -> all.getFirst().voting()))
                .isEqualTo(Outcome.done(!isDamaged));
        var hold = new BatchCall.Replicate(
                c.layout().version(), batch.in(new Term(1_000, 1)), List.of(), List.of(), false, 0);
        assertThat(call("n2", hold).map(ack -> ack.catchingUp().isEmpty())).isEqualTo(Outcome.done(!isDamaged));
    }

    /** Node n2 is cut off, and finds these records of batches on its disk. */
    private void restartWith(Bytes... records) {
        c.pass(2 * SECOND);
        c.cut("n2", "n1", "n3");
        atStart = engine -> {
            RecordSlots slots = new RecordSlots(engine, new EngineHealth(engine, _ -> {}), RebuildKeys.kindOfShard(0));
            Engine.Batch batch = new Engine.Batch();
            Stream.of(records).forEach(record -> batch.put(slots.keyOf(slots.take()), record.array()));
            engine.write(batch, true);
        };
        c.node("n2").kill();
        c.node("n2").start();
        c.pass(5 * SECOND);
    }

    private CommandBatch write() {
        assertThat(c.await(client("n1").pipeline(List.of("set k v")))).containsExactly(Reply.OK);
        return Objects.requireNonNull(sent.getLast().batch());
    }

    private BatchCall.Prepare prepare(long layout, Map<PartitionId, HomeEpoch> epochs) {
        return new BatchCall.Prepare(
                layout, new Term(1_000, 3), ImmutableSortedSet.of(c.partitionOf("k")), new TreeMap<>(epochs), 0);
    }

    private <T> Outcome<T> call(String node, StorageCall<T> call) {
        return c.await(c.node(node).machine().storage().call(call));
    }

    private Refusal refusalOf(StorageCall<?> call) {
        return ((Outcome.Refused<?>) call("n2", call)).refusal();
    }

    private ProgramClient client(String node) {
        return new ProgramClient(c.node(node), UnaryOperator.identity());
    }
}
