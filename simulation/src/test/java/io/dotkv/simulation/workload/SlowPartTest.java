package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One home of a transaction is held up without any fault, while another one commits its part. */
@Tag("simulation")
class SlowPartTest {
    private final CompletableFuture<NodeId> slowHome = new CompletableFuture<>();
    private final CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
    private final CompletableFuture<Boolean> listed = new CompletableFuture<>();
    private final Set<NodeId> homes = new TreeSet<>();

    @ParameterizedTest
    @ValueSource(ints = {1_000, 3_000})
    void aPartOutlastsASlowRecovery(int millis) {
        assertWholeAfter(millis, new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(BatchCall.CommitProgram.class, call -> {
                            homes.add(node);
                            return slowHome.complete(node)
                                    ? real.call(new BatchCall.Prepare(
                                                    call.placement(),
                                                    new Term(1_000, 2),
                                                    new TreeSet<>(call.epochs().keySet()),
                                                    new TreeMap<>(),
                                                    call.deadlineNanos()))
                                            .thenCompose(_ -> real.call(call))
                                    : real.call(call);
                        })
                        .on(
                                BatchCall.Open.class,
                                call -> isSlow(caller) ? goesOn.thenCompose(_ -> real.call(call)) : real.call(call));
            }
        });
    }

    @Test
    void aPartOutlastsALateLayout() {
        assertWholeAfter(2_000, new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(BatchCall.CommitProgram.class, call -> {
                            homes.add(node);
                            slowHome.complete(node);
                            return real.call(call);
                        })
                        .on(
                                BatchCall.Replicate.class,
                                call -> isSlow(caller) && call.batch() != null
                                        ? CompletableFuture.completedFuture(Outcome.refused(new Refusal(
                                                Refusal.Reason.STALE_PLACEMENT,
                                                call.placement() + 1,
                                                "a later layout")))
                                        : real.call(call));
            }
        });
    }

    /** The storage lists the batch as old before its node has got it. */
    @Test
    void aPartOutlastsASlowWayFromTheStorageToItsNode() {
        assertWholeAfter(1_500, new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(BatchCall.CommitProgram.class, call -> {
                            homes.add(node);
                            slowHome.complete(node);
                            return real.call(call);
                        })
                        .on(
                                BatchCall.Take.class,
                                call -> real.call(call)
                                        .thenCompose(work -> isSlow(node)
                                                ? listed.thenApply(_ -> work)
                                                : CompletableFuture.completedFuture(work)))
                        .on(BatchCall.ListHeld.class, call -> {
                            if (isSlow(node)) {
                                return goesOn.thenCompose(_ -> real.call(call));
                            }
                            if (goesOn.isDone() && slowHome.join().equals(node)) {
                                listed.complete(true);
                            }
                            return real.call(call);
                        });
            }
        });
        assertThat(listed).isDone();
    }

    private boolean isSlow(NodeId node) {
        return slowHome.isDone() && slowHome.join().equals(node) && !goesOn.isDone();
    }

    private void assertWholeAfter(int millis, FaultHooks hooks) {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(5).with(hooks));
        c.commanded("a", "b", "c", "d");
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        new RedisSessions(c.clientAt("n1"), 5 * SECOND, true)
                .send(
                        c.clientAt("n1"),
                        new Pipeline(0, List.of("MULTI", "INCR a", "INCR b", "INCR c", "INCR d", "EXEC"), _ -> {}),
                        answer::complete);
        c.await(slowHome);
        c.pass(millis * MILLI);
        goesOn.complete(true);

        assertThat(c.await(answer).words()).containsExactly("1", "1", "1", "1");
        assertThat(homes).hasSizeGreaterThan(1);
        c.close();
    }
}
