package io.dotkv.simulation.takeover;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.simulated.SimulatedTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The agreed state, which nodes learn late, and the moves of its partitions. */
final class ModelRegister {
    private static final Addresses NOWHERE =
            new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    final SimulatedTime.SimulatedProcess scheduler;

    private final TakeoverWorld world;
    private final List<Member> members;
    private Agreement agreement;
    private int moved;

    ModelRegister(TakeoverWorld world, int replicas) {
        this.world = world;
        this.scheduler = world.time.process();
        List<NodeId> names = world.nodes.stream().map(ModelNode::name).toList();
        this.members = names.stream()
                .map(name -> new Member(name, 1, Health.ALIVE, NOWHERE, name.name(), 0, "", "", 0))
                .toList();
        this.agreement = Agreement.of(ClusterState.first(new Formation(
                "0".repeat(32),
                Bytes.wrap(new byte[32]),
                names,
                names.stream().map(NodeId::name).toList(),
                world.partitions.size(),
                replicas)));
        if (world.odds.random.nextInt(4) > 0) {
            Placement[] alike = new Placement[world.partitions.size()];
            Arrays.fill(alike, placementOf(world.partitions.getFirst()));
            agree(state(), new NumberedLayout(layout().version(), replicas, alike));
        }
    }

    ClusterState state() {
        return agreement.state();
    }

    private NumberedLayout layout() {
        return state().layout();
    }

    Placement placementOf(PartitionId partition) {
        return layout().placementOf(partition.number());
    }

    ClusterView viewOf(ModelNode node) {
        return new ClusterView(node.name(), members.size(), Optional.of(agreement), members);
    }

    int moved() {
        return moved;
    }

    Actor boot(ModelNode node) {
        int last = state().member(node.name()).orElseThrow().boot();
        StateChange boot = new MemberChange.Boot(node.name(), node.name().name(), last, last + 1, "disk", 0);
        agree(((StateChange.Outcome.Changed) boot.apply(state())).state(), layout());
        return new Actor(node.number, state().member(node.name()).orElseThrow().boot());
    }

    private void agree(ClusterState next, NumberedLayout layout) {
        agreement = Agreement.of(new ClusterState(
                state().version() + 1,
                next.clusterId(),
                next.clusterKey(),
                next.nextNumber(),
                next.members(),
                next.departures(),
                layout,
                next.acceptors(),
                next.retirements(),
                next.moves(),
                next.access(),
                next.settings(),
                next.regions()));
        world.trace(() -> "state " + state().version() + ", layout " + layout.version() + " "
                + world.partitions.stream().map(this::placementOf).toList());
        for (ModelNode node : world.nodes) {
            ModelProcess process = node.process;
            if (process != null) {
                long cutNanos = world.odds.oneOf(world.nodes).cuts[node.number].untilNanos() - world.nowNanos();
                process.scheduler.schedule(process::learn, Math.max(0, cutNanos) + world.odds.latencyNanos());
            }
        }
    }

    void prefer(ModelNode home) {
        agree(state(), layout().withHomes(layout().version() + 1, ImmutableSortedSet.of(home.number)));
    }

    /** Begins to move one partition to any nodes, or aborts its move. */
    void move(PartitionId partition) {
        Placement placement = placementOf(partition);
        if (placement.canAbort() && world.odds.oneIn(3)) {
            agree(state(), layout().withAborted(List.of(partition), _ -> 1));
        } else {
            int size = world.odds.oneIn(3) ? 2 + world.odds.random.nextInt(members.size() - 1) : layout().replicas();
            List<Integer> next = Stream.generate(() -> world.odds.oneOf(world.nodes).number)
                    .distinct()
                    .limit(size)
                    .toList();
            move(partition, next);
        }
    }

    void move(PartitionId partition, List<Integer> next) {
        Placement placement = placementOf(partition);
        if (!placement.isMoving()
                && mayLose(
                        Placement.stable(0, Ints.toArray(next)),
                        member -> placement.isHeldBy(member) && !votes(member, partition))) {
            agree(state(), layout().withMoves(ImmutableSortedMap.of(partition, next)));
            follow(partition);
        }
    }

    private void follow(PartitionId partition) {
        Placement placement = placementOf(partition);
        if (placement.isMoving()) {
            if (mayAdvance(partition, placement)) {
                moved += placement.isReadAtNext() ? 1 : 0;
                agree(state(), layout().withAdvanced(List.of(partition), _ -> 1));
            }
            scheduler.schedule(() -> follow(partition), world.odds.nanosUpTo(world.odds.oneIn(4) ? 500 : 20));
        }
    }

    private boolean mayAdvance(PartitionId partition, Placement placement) {
        IntPredicate knows = member -> {
            ModelDisk.Rows rows = world.nodes.get(member - 1).disk.replicas().get(partition);
            return rows != null && rows.placement() == placement.version();
        };
        return placement.isReadAtNext()
                ? !Placement.hasMajority(placement.current(), knows.negate())
                : Arrays.stream(placement.next())
                                .filter(placement::isJoining)
                                .allMatch(member -> knows.test(member) && votes(member, partition))
                        && (placement.next().length >= placement.current().length
                                || (isRecovered(partition) && copy(partition, placement, knows)));
    }

    private boolean isRecovered(PartitionId partition) {
        return world.has(BrokenRule.SHRINKS_WITHOUT_RECOVERY)
                || world.nodes.stream()
                        .filter(node -> !node.isPaused())
                        .flatMap(node -> Stream.ofNullable(node.process))
                        .limit(1)
                        .anyMatch(mover -> mover.topology().placement() == layout().version()
                                && !mover.shrinks.pending(mover.topology()).contains(partition));
    }

    /**
     * Brings a majority of fewer replicas the events of enough present ones, which {@code RebalanceDecision} awaits.
     */
    private boolean copy(PartitionId partition, Placement placement, IntPredicate knows) {
        SortedMap<Integer, ModelReplica> voters = new TreeMap<>();
        for (ModelNode node : world.nodes) {
            if (node.process != null && knows.test(node.number) && votes(node.number, partition)) {
                voters.put(node.number, Objects.requireNonNull(node.process.storage.replicas.get(partition)));
            }
        }
        if (!Placement.hasMajority(placement.current(), voter -> voters.containsKey(voter))) {
            return false;
        }
        DotSet all = voters.values().stream().map(replica -> replica.clock).reduce(DotSet.EMPTY, DotSet::union);
        voters.forEach((member, replica) -> {
            replica.clock = all;
            var _ = Objects.requireNonNull(world.nodes.get(member - 1).process)
                    .storage
                    .synced(true);
        });
        return Placement.hasMajority(
                placement.next(),
                member -> voters.containsKey(member)
                        && Objects.requireNonNull(world.nodes
                                        .get(member - 1)
                                        .disk
                                        .replicas()
                                        .get(partition))
                                .clock()
                                .containsAll(all));
    }

    private boolean votes(int member, PartitionId partition) {
        return world.nodes.get(member - 1).disk.votesIn(partition);
    }

    /** Whether each majority keeps a replica that has lost nothing. */
    boolean mayLoseDiskOf(ModelNode node) {
        return world.partitions.stream()
                .allMatch(partition ->
                        mayLose(placementOf(partition), member -> member == node.number || !votes(member, partition)));
    }

    private static boolean mayLose(Placement placement, IntPredicate isLost) {
        return !Placement.hasMajority(placement.current(), isLost)
                && !Placement.hasMajority(
                        placement.next(), member -> !placement.isJoining(member) && isLost.test(member));
    }

    boolean isSettled() {
        return !layout().isMoving()
                && world.partitions.stream()
                        .allMatch(partition -> Arrays.stream(
                                        placementOf(partition).holders())
                                .allMatch(member -> votes(member, partition)));
    }
}
