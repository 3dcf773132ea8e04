package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The work of member a, number 1, which has the smallest number; a, b and c hold eight partitions. */
class RebalanceWorkTest {
    private static final long SECOND = 1_000_000_000;

    private final AgreeingCluster cluster = new AgreeingCluster(8, 3, "a", "b", "c");
    private final SimulatedTime time = new SimulatedTime(1);
    private final Set<String> catchingUp = new HashSet<>();
    private final Map<NodeId, Answering> storages = new HashMap<>();
    private final TopologyTracker topologies = new TopologyTracker(
            Optional.empty(),
            (_, member) -> Optional.of(storages.computeIfAbsent(member.node(), Answering::new)),
            ReplicationSettings.DEFAULTS.calls());
    private final RebalanceWork work = new RebalanceWork(
            cluster,
            new ReplicationPorts(
                    time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, why -> {}));

    /** A storage that knows the newest layout, and votes unless it catches up. */
    private final class Answering extends UnreachableStorage {
        private final String node;

        Answering(NodeId node) {
            super(node);
            this.node = node.name();
        }

        @Override
        public boolean isReachable() {
            return true;
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case Requests.Clocks it -> it.answeredBy(clocks(it.partitions()));
                default -> super.call(call);
            };
        }

        private CompletionStage<Outcome<List<PartitionClock>>> clocks(Set<PartitionId> partitions) {
            List<PartitionClock> clocks = new ArrayList<>();
            for (PartitionId partition : partitions) {
                Placement placement = cluster.state().layout().placementOf(partition.number());
                clocks.add(new PartitionClock(
                        partition,
                        DotSet.EMPTY,
                        "x/y",
                        !catchingUp.contains(node),
                        List.of(),
                        DotSet.EMPTY,
                        placement.version()));
            }
            return CompletableFuture.completedFuture(Outcome.done(clocks));
        }
    }

    private void runFor(int seconds) {
        for (int tick = 0; tick < 5 * seconds; tick++) {
            ClusterView view = cluster.now();
            work.viewed(view, topologies.of(view).orElseThrow());
            work.tick();
            time.runFor(SECOND / 5);
        }
    }

    private void join(String name) {
        cluster.change(new MemberChange.Join(new NodeId(name), name, Optional.empty()));
        cluster.agreed().clear();
    }

    private int heldBy(int member) {
        return cluster.state()
                .layout()
                .which(placement -> placement.isHeldBy(member))
                .size();
    }

    @Test
    void partitionsMoveToANewMemberInThreeStepsAndThenNothingMoves() {
        runFor(20);
        assertThat(cluster.agreed()).isEmpty();
        join("d");
        runFor(9);
        assertThat(cluster.agreed()).as("others may join, too").isEmpty();
        runFor(20);
        assertThat(cluster.agreed())
                .extracting(Object::getClass)
                .containsExactly(LayoutChange.Move.class, LayoutChange.Advance.class, LayoutChange.Advance.class);
        assertThat(heldBy(4)).isEqualTo(6);
        assertThat(cluster.state().layout().isMoving()).isFalse();
    }

    @Test
    void aNewReplicaIsWaitedForUntilItVotes() {
        join("d");
        catchingUp.add("d");
        runFor(60);
        assertThat(cluster.agreed()).hasSize(1);
        catchingUp.clear();
        runFor(5);
        assertThat(cluster.state().layout().isMoving()).isFalse();
    }

    @Test
    void whoDoesNotHaveTheSmallestNumberOfThoseAliveDoesNothing() {
        join("d");
        cluster.seen("a", Health.LEFT, 0);
        runFor(30);
        assertThat(cluster.agreed()).isEmpty();
    }

    @Test
    void theMovesToAMemberThatHasGoneAreGivenUpAndTheOthersGoOn() {
        join("d");
        catchingUp.add("d");
        runFor(12);
        cluster.change(new MemberChange.Remove(new NodeId("d"), "d"));
        runFor(30);
        assertThat(cluster.agreed()).anyMatch(LayoutChange.Abort.class::isInstance);
        assertThat(cluster.state().layout().which(placement -> placement.phase() != Phase.STABLE))
                .isEmpty();
        assertThat(heldBy(4)).isZero();
    }

    @Test
    void aMoveIsGivenUpWhenWritesHaveWaitedForItsNewReplicasForLong() {
        join("d");
        join("e");
        catchingUp.addAll(List.of("d", "e"));
        runFor(12);
        List<PartitionId> waiting =
                cluster.state().layout().which(placement -> placement.isJoining(4) && placement.isJoining(5));
        assertThat(waiting).isNotEmpty();
        cluster.seen("d", Health.DEAD, time.wallMillis());
        cluster.seen("e", Health.DEAD, time.wallMillis());
        runFor(25);
        assertThat(cluster.agreed()).as("they may be restarting").hasSize(1);
        runFor(10);
        assertThat(cluster.agreed().subList(1, cluster.agreed().size()))
                .containsExactly(new LayoutChange.Abort(2, waiting));
    }

    @Test
    void thePartitionsOfAMemberThatLeavesMoveAway() {
        join("d");
        cluster.change(new MemberChange.SetLeaving(new NodeId("b"), "b", true));
        runFor(20);
        assertThat(heldBy(2)).isZero();
        assertThat(heldBy(4)).isEqualTo(8);
    }
}
