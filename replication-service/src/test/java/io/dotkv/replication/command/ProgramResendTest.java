package io.dotkv.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ProgramResendTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedTime time = new SimulatedTime(1);
    private final List<CommittedProgram> unreplicated = new ArrayList<>();

    @Test
    void aLargeProgramIsReleasedAlthoughEachReplicaNeedsTenSecondsForIt() {
        Dot dot = new Dot(new Actor(1, 1), 1);
        Leaf leaf = new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.wrap(new byte[4 << 20]));
        Delta delta = new Delta(Key.of("k"), List.of(leaf), DotSet.of(List.of(dot)), List.of(dot));
        unreplicated.add(new CommittedProgram(new PackedWrites(List.of(new PackedWrites.Write(delta, ""))), 0));
        Topology topology = new TopologyTracker(
                        Optional.of(new SlowReplica(new NodeId("a"))),
                        (_, member) -> Optional.of(new SlowReplica(member.node())),
                        ReplicationSettings.DEFAULTS.calls())
                .of(new AgreeingCluster(1, 3, "a", "b", "c").now())
                .orElseThrow();

        new ProgramResend(time).tick(topology);

        assertThat(unreplicated).isEmpty();
    }

    private final class SlowReplica extends UnreachableStorage {
        SlowReplica(NodeId node) {
            super(node);
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case HomeCall.ListUnreplicated list ->
                    list.answeredBy(CompletableFuture.completedFuture(Outcome.done(List.copyOf(unreplicated))));
                case Requests.ApplyAll apply ->
                    apply.answeredBy(CompletableFuture.completedFuture(
                            apply.deadlineNanos() - time.monotonicNanos() < 10 * SECOND
                                    ? Outcome.unknown("no answer")
                                    : Outcome.done(new Confirmation(apply.placement(), 0))));
                case HomeCall.Replicated release -> {
                    unreplicated.clear();
                    yield release.answeredBy(CompletableFuture.completedFuture(Outcome.done(true)));
                }
                default -> super.call(call);
            };
        }

        @Override
        public boolean isReachable() {
            return true;
        }
    }
}
