package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commit of a program waits for the recovery of its home, whose catch-up waits for a row of that program. */
@Tag("simulation")
class ProgramBesideRecoveryTest {
    private final CompletableFuture<Boolean> lostTerm = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();

    private final FaultHooks outbidding = new FaultHooks() {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage real) {
            return new TamperedStorage(real).on(BatchCall.CommitProgram.class, call -> {
                if (lostTerm.complete(true)) {
                    var _ = real.call(new BatchCall.Prepare(
                            call.placement(),
                            new Term(1_000, 2),
                            new TreeSet<>(call.epochs().keySet()),
                            new TreeMap<>(),
                            call.deadlineNanos()));
                }
                return mayCommit.thenCompose(_ -> real.call(call));
            });
        }
    };

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void theProgramGivesWayAndRunsAgain(String node) {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(outbidding));
        c.commanded("a", "b");
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        new RedisSessions(c.clientAt(node), 5 * SECOND, true)
                .send(
                        c.clientAt(node),
                        new Pipeline(0, List.of("MULTI", "INCR a", "INCR b", "EXEC"), _ -> {}),
                        answer::complete);
        c.await(lostTerm);
        // The history of puts cannot explain a row that also has increments, so this put stays out of it.
        c.await(c.node("n3")
                .replication()
                .write(new Operation.Write(
                        Key.of("a"),
                        new Mutation.Replace<>(Optional.of(Bytes.utf8("10")), Optional.empty()),
                        Consistency.QUORUM,
                        "put",
                        c.node("n3").deadlineNanos())));
        mayCommit.complete(true);

        assertThat(c.await(answer).words()).containsExactly("11", "1");
        c.close();
    }
}
