package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A write at a node that knows layout 1, while the replicas know layout 2. Only b has an earlier attempt. */
class PendingWriteTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedTime time = new SimulatedTime(1);
    private final AgreeingCluster cluster = new AgreeingCluster(1, 3, "a", "b", "c");
    private final RequestAdmission admission = new RequestAdmission(10, 1_000);
    private final TopologyTracker topologies = new TopologyTracker(
            Optional.empty(),
            (_, member) -> Optional.of(new Replica(member.node())),
            ReplicationSettings.DEFAULTS.calls());
    private final List<String> coordinators = new ArrayList<>();
    private Consumer<MutationListener> mutations = _ -> {};

    @Test
    void aRetryWhoseQuestionHasFailedUnderAnOldLayoutAsksAgainBeforeItRuns() {
        Topology old = topologies.of(cluster.now()).orElseThrow();
        cluster.change(new LayoutChange.Move(1, new TreeMap<>(Map.of(new PartitionId(0), List.of(1, 2)))));
        Topology newer = topologies.of(cluster.now()).orElseThrow();
        Operation.Write retry = new Operation.Write(Key.of("k"), put(), Consistency.QUORUM, "x", SECOND, false, true);
        assertThat(admission.enter(retry.sizeBytes())).isTrue();

        var _ = new PendingWrite(retry, put(), old, ports(newer)).startAfterCatchUp();
        time.runFor(SECOND / 2);

        assertThat(coordinators).containsExactly("b");
    }

    @Test
    void aWriteWithAnUnknownOutcomeDoesNotBeginAgainUnderANewerLayout() {
        Topology old = topologies.of(cluster.now()).orElseThrow();
        cluster.change(new LayoutChange.Move(1, new TreeMap<>(Map.of(new PartitionId(0), List.of(1, 2)))));
        Topology newer = topologies.of(cluster.now()).orElseThrow();
        old.saw(Outcome.refused(new Refusal(Refusal.Reason.STALE_PLACEMENT, 2, "of another request")));
        mutations = listener -> listener.ended(
                coordinators.size() == 1
                        ? Outcome.unknown("the connection broke")
                        : Outcome.refused(new Refusal(Refusal.Reason.STOPPING, 2, "it stops")));
        Operation.Write write = new Operation.Write(Key.of("k"), put(), Consistency.QUORUM, "x", SECOND, false, false);
        assertThat(admission.enter(write.sizeBytes())).isTrue();

        var result = new PendingWrite(write, put(), old, ports(newer)).start();
        time.runFor(SECOND / 2);

        assertThat(result).isCompletedWithValueMatching(Result.Unknown.class::isInstance);
        assertThat(coordinators).hasSize(1);
    }

    private static <C> Mutation<C> put() {
        return new Mutation.Replace<>(Optional.of(Bytes.utf8("v")), Optional.empty());
    }

    private RequestPorts ports(Topology newest) {
        return new RequestPorts(
                time,
                new Timers(time, time),
                admission,
                new RequestCounters(),
                ReplicationSettings.DEFAULTS,
                () -> newest,
                _ -> {},
                _ -> {},
                (_, _) -> {},
                "requests");
    }

    /** Refuses reads under layout 1, and leaves the first question for an attempt unanswered. */
    private final class Replica extends UnreachableStorage {
        private final String name;
        private int questions;

        Replica(NodeId node) {
            super(node);
            this.name = node.name();
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case Requests.Read read ->
                    read.answeredBy(CompletableFuture.completedFuture(
                            read.placement() < 2
                                    ? Outcome.refused(new Refusal(Refusal.Reason.STALE_PLACEMENT, 2, "an old layout"))
                                    : Outcome.done(Row.EMPTY)));
                case Requests.FindWrite find ->
                    find.answeredBy(CompletableFuture.completedFuture(
                            questions++ == 0 ? Outcome.unknown("no answer") : Outcome.done(name.equals("b"))));
                default -> super.call(call);
            };
        }

        @Override
        public void mutate(Requests.Mutate request, MutationListener listener) {
            coordinators.add(name);
            mutations.accept(listener);
        }

        @Override
        public boolean isReachable() {
            return true;
        }

        @Override
        public int format() {
            return Feature.CURRENT_FORMAT;
        }
    }
}
