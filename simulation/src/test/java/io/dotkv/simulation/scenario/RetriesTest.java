package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.invariant.data.ConfirmedWritesDoNotRunAgain;
import io.dotkv.simulation.invariant.data.ReplacedWritesStayAway;
import io.dotkv.simulation.invariant.data.ValuesHaveSuccessors;
import io.dotkv.simulation.invariant.data.WritesCountOnce;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.simulation.redis.ResetCounter;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes that run at several replicas. The invariants judge each script, and must fail it when the rule that it needs
 * is left out.
 */
class RetriesTest {
    private static final Step COUNT = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(1));
    private static final Place SET = new Place(List.of(), DataType.ADD_WINS_SET);
    private static final Setup SAFE_DISKS = Setup.of(3);
    private static final Setup LOST_DISK = SAFE_DISKS.withDataLoss();

    /** @param left the values, elements and count of the key in the end */
    record Script(
            String name,
            Setup setup,
            Consumer<SimulatedCluster> steps,
            List<String> left,
            FaultHooks withoutRule,
            Class<? extends Invariant> finder) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Script> scripts() {
        return Stream.of(
                new Script(
                        "a retry replaces a third write",
                        SAFE_DISKS,
                        RetriesTest::thirdWrite,
                        List.of("x"),
                        ranking(_ -> new Ranking(Optional.of(HybridTime.ZERO), false)),
                        ValuesHaveSuccessors.class),
                new Script(
                        "two writes replace each other under a slow clock",
                        SAFE_DISKS,
                        RetriesTest::slowClock,
                        List.of("y"),
                        ranking(_ -> Ranking.BY_REPLACED),
                        ValuesHaveSuccessors.class),
                new Script(
                        "two writes are retried in the other order",
                        SAFE_DISKS,
                        RetriesTest::oppositeOrders,
                        List.of(),
                        ranking(_ -> Ranking.BY_REPLACED),
                        ReplacedWritesStayAway.class),
                new Script(
                        "a confirmed write is retried after a later one",
                        SAFE_DISKS,
                        RetriesTest::confirmedWrite,
                        List.of("later"),
                        inStorages(real -> new TamperedStorage(real)
                                .on(
                                        Requests.FindWrite.class,
                                        _ -> CompletableFuture.completedFuture(Outcome.done(false)))),
                        ConfirmedWritesDoNotRunAgain.class),
                new Script(
                        "two additions of an element replace each other",
                        SAFE_DISKS,
                        RetriesTest::elementInOppositeOrders,
                        List.of("e", "stays"),
                        ranking(_ -> new Ranking(Optional.of(HybridTime.ZERO), false)),
                        ValuesHaveSuccessors.class),
                new Script(
                        "the write that has justified a removal is on one disk",
                        LOST_DISK,
                        RetriesTest::removalBeforeALostDisk,
                        List.of("y"),
                        settlingWithoutTheRow(),
                        ValuesHaveSuccessors.class),
                new Script(
                        "the addition that is to count is on one disk",
                        LOST_DISK,
                        RetriesTest::cancelBeforeALostDisk,
                        List.of("1"),
                        settlingWithoutTheRow(),
                        WritesCountOnce.class),
                new Script(
                        "several replicas cancel the same addition",
                        SAFE_DISKS,
                        RetriesTest::concurrentCancels,
                        List.of("1"),
                        receiving(RetriesTest::asNegativeShare),
                        WritesCountOnce.class));
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void theKeyEndsAsPromised(Script script) throws MalformedException {
        try (SimulatedCluster c = SimulatedCluster.of(script.setup)) {
            script.steps.accept(c);
            c.heal();
            c.settle();
            for (ScriptedNode node : c.nodes()) {
                assertThat(shownAt(node)).as(node.name()).containsExactlyInAnyOrderElementsOf(script.left);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("planted")
    void anInvariantFailsWithoutTheRule(Script script) {
        assertThatThrownBy(() -> {
                    SimulatedCluster c = SimulatedCluster.of(script.setup.with(script.withoutRule));
                    script.steps.accept(c);
                    c.close();
                })
                .hasMessageContaining(script.finder.getSimpleName());
    }

    private static void thirdWrite(SimulatedCluster c) {
        isolate(c, "n3");
        c.node("n1").at(QUORUM).as("x").put("k", "x");
        c.node("n1").delete("k");
        c.node("n3").at(ONE).put("k", "z");
        c.node("n3").at(ONE).as("x").put("k", "x");
    }

    private static void slowClock(SimulatedCluster c) {
        c.node("n3").machine().clock().jump(-3_600_000);
        isolate(c, "n3");
        c.node("n1").put("k", "old");
        ContextToken afterY = c.node("n1").at(QUORUM).as("y").put("k", "y").context();
        c.node("n3").at(ONE).after(afterY).put("k", "x");
        c.node("n3").at(ONE).as("y").put("k", "y");
    }

    private static void oppositeOrders(SimulatedCluster c) {
        isolate(c, "n3");
        c.node("n3").at(ONE).as("x").put("k", "x");
        c.node("n3").at(ONE).as("y").put("k", "y");
        c.node("n1").at(QUORUM).retrying("y").put("k", "y");
        c.node("n1").at(QUORUM).retrying("x").put("k", "x");
        c.node("n1").delete("k");
    }

    private static void confirmedWrite(SimulatedCluster c) {
        c.cut("n3", "n1");
        c.node("n1").at(QUORUM).as("x").put("k", "x");
        c.node("n1").put("k", "later");
        c.disconnect("n1", "n3");
        c.node("n3").at(QUORUM).retrying("x").put("k", "x");
    }

    /** The removal of another element covers all that is gone, and must not explain the loss. */
    private static void elementInOppositeOrders(SimulatedCluster c) {
        c.node("n1").at(QUORUM).update("k", adding("stays"));
        c.node("n1").at(QUORUM).update("k", adding("goes"));
        isolate(c, "n3");
        c.node("n1").at(QUORUM).as("x").update("k", adding("e"));
        c.node("n1").at(QUORUM).as("y").update("k", adding("e"));
        c.node("n3").at(ONE).as("y").update("k", adding("e"));
        c.node("n3").at(ONE).as("x").update("k", adding("e"));
        c.heal();
        c.settle();
        c.node("n1").at(QUORUM).update("k", new Step(SET, new TypeChange.Remove(Bytes.utf8("goes"))));
    }

    private static Step adding(String element) {
        return new Step(SET, new TypeChange.Add(Bytes.utf8(element)));
    }

    private static void removalBeforeALostDisk(SimulatedCluster c) {
        mute(c, "n1");
        var _ = c.node("n1").at(QUORUM).as("x").beginPut("k", "x");
        c.pass(10 * MILLI);
        c.node("n1").at(ONE).put("k", "y");
        c.node("n2").at(QUORUM).as("x").put("k", "x");
        loseN1AfterItHasSettled(c);
    }

    private static void cancelBeforeALostDisk(SimulatedCluster c) {
        mute(c, "n1");
        var _ = c.node("n1").at(QUORUM).as("add").beginUpdate("k", COUNT);
        c.pass(10 * MILLI);
        c.node("n2").at(QUORUM).as("add").update("k", COUNT);
        loseN1AfterItHasSettled(c);
    }

    /** The disk fails as soon as another replica has pulled anything of the key. */
    private static void loseN1AfterItHasSettled(SimulatedCluster c) {
        c.pass(2 * SECOND);
        c.disconnect("n1", "n2");
        c.disconnect("n1", "n3");
        List<Leaf> before = c.node("n2").row("k").leaves();
        c.heal();
        for (int look = 0;
                look < 10_000
                        && Stream.of("n2", "n3")
                                .allMatch(name -> c.node(name).row("k").leaves().equals(before));
                look++) {
            c.pass(MILLI);
        }
        c.node("n1").restart(SimulatedDisk::lose);
    }

    private static void concurrentCancels(SimulatedCluster c) {
        var _ = c.node("n1").at(QUORUM).as("add").beginUpdate("k", COUNT);
        c.node("n2").at(QUORUM).as("add").update("k", COUNT);
        c.pass(10 * MILLI);
        c.cut("n1", "n2", "n3");
        c.cut("n2", "n3");
        c.pass(2 * SECOND);
        assertThat(c.nodes().stream()
                        .flatMap(node -> node.row("k").leaves().stream())
                        .filter(CancelLeaves::isCancel))
                .doesNotHaveDuplicates()
                .hasSize(3);
    }

    @Test
    void aCancelTakesNothingFromAnAdditionAfterAReset() {
        assertThat(judgeAnAdditionAfterAReset(FaultHooks.NONE)).isEmpty();
    }

    @Test
    @Tag("planted")
    void aCounterTurnsNegativeAfterAResetWithoutSpans() {
        assertThat(judgeAnAdditionAfterAReset(receiving(RetriesTest::spanningAllDots)))
                .isPresent();
    }

    /** The check of the Redis clients judges it. The cluster is not closed, because its invariants know no resets. */
    private static Optional<String> judgeAnAdditionAfterAReset(FaultHooks hooks) {
        SimulatedCluster c = SimulatedCluster.of(SAFE_DISKS.with(hooks));
        Step five = new Step(COUNT.place(), new TypeChange.Increase(5));
        mute(c, "n1");
        c.node("n1").at(ONE).as("add").update("k", five);
        c.node("n1").at(ONE).delete("k");
        c.node("n2").at(QUORUM).as("add").update("k", five);
        c.pass(3 * SECOND / 2);
        assertThat(c.node("n1").row("k").leaves()).anyMatch(CancelLeaves::isCancel);
        c.node("n2").at(QUORUM).delete("k");
        c.node("n2").at(QUORUM).update("k", COUNT);
        c.pass(10 * MILLI);

        long count = c.node("n1").at(ONE).content("k").counter().orElseThrow();
        ResetCounter check = new ResetCounter();
        check.lastReads().getFirst().ended().accept(PipelineAnswer.of(List.of(Reply.of(count))));
        return check.violation();
    }

    @Test
    void aSurplusAdditionIsCancelledAlthoughTheNodesOfBothAttemptsAreDown() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            isolate(c, "n3");
            c.node("n3").at(ONE).as("add").update("k", COUNT);
            c.node("n1").at(QUORUM).retrying("add").update("k", COUNT);
            c.node("n1").kill();
            c.heal();
            ScriptedNode n2 = c.node("n2");
            for (int look = 0; look < 3_000 && n2.row("k").leaves().size() < 2; look++) {
                c.pass(SECOND / 100);
            }
            c.node("n3").kill();
            c.pass(3 * SECOND);
            assertThat(n2.at(ONE).content("k").counter()).hasValue(1);
        }
    }

    /** What the others send to the node is lost. */
    private static void isolate(SimulatedCluster c, String node) {
        c.cut(node, "n1", "n2");
        c.disconnect(node, "n1");
        c.disconnect(node, "n2");
        c.pass(SECOND);
    }

    /** The node hears the others, and they do not hear it. */
    private static void mute(SimulatedCluster c, String node) {
        c.cutOneWay(node, "n2");
        c.cutOneWay(node, "n3");
    }

    private static List<String> shownAt(ScriptedNode node) throws MalformedException {
        Content content = Content.of(node.row("k").leaves());
        return Stream.concat(
                        Stream.concat(content.values().stream(), content.addWinsSet().stream())
                                .map(bytes -> new String(bytes.array(), StandardCharsets.UTF_8)),
                        content.counter().stream().mapToObj(Long::toString))
                .toList();
    }

    /** Node n1 is spared, so that it can catch up after the loss of its disk. */
    private static FaultHooks settlingWithoutTheRow() {
        return new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage storage) {
                return node.name().equals("n1") ? storage : getsSettlingAlone(storage);
            }
        };
    }

    /** A removal or a cancel arrives alone, and the pull breaks before the writes that were beside it in the row. */
    private static Storage getsSettlingAlone(Storage storage) {
        return new TamperedStorage(storage).on(Requests.Absorb.class, request -> {
            if (request.message() instanceof PullMessage.Rows rows
                    && rows.deltas().size() == 1) {
                DotSet named = DotSet.of(rows.names().stream()
                        .filter(write -> write.name().isPresent())
                        .flatMap(write -> write.dots().stream())
                        .toList());
                Delta settling = without(named, rows.deltas().getFirst());
                if (!named.isEmpty() && !settling.events().isEmpty()) {
                    return storage.call(new Requests.Absorb(new PullMessage.Rows(
                                    rows.partition(),
                                    rows.answer(),
                                    List.of(settling),
                                    Optional.empty(),
                                    DotSet.EMPTY,
                                    List.of())))
                            .thenApply(_ -> Outcome.unknown("the connection broke"));
                }
            }
            return storage.call(request);
        });
    }

    private static Delta without(DotSet writes, Delta row) {
        return new Delta(
                row.key(),
                row.leaves().stream()
                        .filter(leaf -> !writes.contains(leaf.dot()))
                        .toList(),
                row.context().minus(writes),
                row.events().stream().filter(event -> !writes.contains(event)).toList());
    }

    /** A cancel becomes a share of -1, which counts whatever other cancels list. */
    private static Leaf asNegativeShare(Leaf leaf) {
        return CancelLeaves.isCancel(leaf) ? leaf.holding(Bytes.wrap(new byte[] {1})) : leaf;
    }

    /** The share of one small addition claims to begin with the first dot of its actor. */
    private static Leaf spanningAllDots(Leaf leaf) {
        return leaf.payload().length() == 1
                ? leaf.holding(Bytes.wrap(new byte[] {CancelLeaves.ESCAPE, 1}).concat(leaf.payload()))
                : leaf;
    }

    /** Changes each leaf that a replica gets from another. */
    private static FaultHooks receiving(UnaryOperator<Leaf> instead) {
        UnaryOperator<Delta> changed = delta -> new Delta(
                        delta.key(), delta.leaves().stream().map(instead).toList(), delta.context(), delta.events())
                .withAttempt(delta.attempt());
        return inStorages(storage -> new TamperedStorage(storage)
                .on(
                        Requests.Apply.class,
                        apply -> storage.call(new Requests.Apply(
                                apply.placement(),
                                changed.apply(apply.delta()),
                                apply.requestId(),
                                apply.deadlineNanos())))
                .on(
                        Requests.Absorb.class,
                        absorb -> storage.call(
                                absorb.message() instanceof PullMessage.Rows rows
                                        ? new Requests.Absorb(rows.with(
                                                rows.deltas().stream()
                                                        .map(changed)
                                                        .toList(),
                                                rows.whole()))
                                        : absorb)));
    }

    private static FaultHooks ranking(UnaryOperator<Ranking> instead) {
        return inStorages(storage -> new ForwardingStorage(storage) {
            @Override
            public void mutate(Requests.Mutate request, MutationListener listener) {
                real.mutate(
                        new Requests.Mutate(
                                request.placement(),
                                request.key(),
                                request.mutation(),
                                request.requestId(),
                                request.deadlineNanos(),
                                request.isLocal(),
                                instead.apply(request.ranking()),
                                request.mayLackExpiry()),
                        listener);
            }
        });
    }

    private static FaultHooks inStorages(UnaryOperator<Storage> fault) {
        return new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage storage) {
                return fault.apply(storage);
            }
        };
    }
}
