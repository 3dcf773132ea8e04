package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.invariant.data.ConfirmedWritesDoNotRunAgain;
import io.dotkv.simulation.invariant.data.ReplacedWritesStayAway;
import io.dotkv.simulation.invariant.data.ValuesHaveSuccessors;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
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

    /** @param left the values of the key in the end */
    record Script(
            String name,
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
                        RetriesTest::thirdWrite,
                        List.of("x"),
                        ranking(_ -> new Ranking(Optional.of(HybridTime.ZERO), false)),
                        ValuesHaveSuccessors.class),
                new Script(
                        "two writes replace each other under a slow clock",
                        RetriesTest::slowClock,
                        List.of("y"),
                        ranking(_ -> Ranking.BY_REPLACED),
                        ValuesHaveSuccessors.class),
                new Script(
                        "two writes are retried in the other order",
                        RetriesTest::oppositeOrders,
                        List.of(),
                        ranking(_ -> Ranking.BY_REPLACED),
                        ReplacedWritesStayAway.class),
                new Script(
                        "a confirmed write is retried after a later one",
                        RetriesTest::confirmedWrite,
                        List.of("later"),
                        inStorages(real -> new TamperedStorage(real)
                                .on(
                                        Requests.FindWrite.class,
                                        _ -> CompletableFuture.completedFuture(Outcome.done(false)))),
                        ConfirmedWritesDoNotRunAgain.class));
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void theKeyEndsAsPromised(Script script) {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            script.steps.accept(c);
            c.heal();
            c.settle();
            c.assertEverywhere("k", script.left.toArray(String[]::new));
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("planted")
    void anInvariantFailsWithoutTheRule(Script script) {
        assertThatThrownBy(() -> {
                    SimulatedCluster c =
                            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(script.withoutRule));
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
                                request.doubtsDeadlines()),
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
