package io.dotkv.replication.move;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.AwaitedMember;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.commit.ShrinkRecoveries;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageUse;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves partitions when members have joined, are leaving or have changed. {@link RebalanceDecision} decides the steps,
 * and this class makes the calls. The live member with the smallest number does the work. The progress is in the agreed
 * state, so that any other member can continue.
 *
 * <p>Used only on the scheduler of the replication layer.
 */
public final class RebalanceWork {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceWork.class);
    private static final long PAUSE_NANOS = 500_000_000;
    private static final long PATIENCE_NANOS = 2_000_000_000;
    private static final long AWAY_MILLIS = 30_000;

    /** The interval of the log messages about moves that make no progress. */
    private static final long REPORT_NANOS = 60_000_000_000L;

    /** If partitions did not fit on a disk, their moves are tried again after this time. */
    private static final long FULL_NANOS = 60_000_000_000L;

    /**
     * The pause between two steps is one {@code PAUSE_NANOS} for each this many partitions. Each step sends the whole
     * layout to all members, so with a larger layout more moves should share one step.
     */
    private static final int PARTITIONS_PER_PAUSE = 4_096;

    private final Cluster cluster;
    private final ReplicationPorts surroundings;
    private final RebalanceDecision decision = new RebalanceDecision();
    private final EpochPacing pacing;
    private final ShrinkRecoveries shrinks;
    private @Nullable ClusterView view;
    private @Nullable Topology topology;
    private boolean isBusy;
    private boolean isMoving;
    private long nextNanos;
    private Map<Integer, MemberRole> roles = Map.of();
    private int replicas;
    private long changedNanos;
    private long steppedVersion;
    private long reportNanos;
    private @Nullable Fitting fitting;

    /** The dead members, each with the time since when this node has seen it dead. */
    private final Map<NodeId, Long> deadSinceNanos = new TreeMap<>();

    /** A state and a set of live members for which no move was planned, so that the plan need not be computed again. */
    private record Fitting(ClusterState state, BitSet living) {}

    public RebalanceWork(Cluster cluster, ReplicationPorts surroundings) {
        this.cluster = cluster;
        this.surroundings = surroundings;
        this.pacing = new EpochPacing(surroundings);
        this.shrinks = new ShrinkRecoveries(surroundings.clock(), surroundings.scheduler());
    }

    public void viewed(ClusterView newer, Topology newerTopology) {
        view = newer;
        topology = newerTopology;
        Set<NodeId> dead = new LinkedHashSet<>();
        newer.members().stream()
                .filter(member -> member.health() == Health.DEAD)
                .forEach(member -> dead.add(member.node()));
        deadSinceNanos.keySet().retainAll(dead);
        dead.forEach(node -> deadSinceNanos.putIfAbsent(node, nowNanos()));
        Map<Integer, MemberRole> newest = new TreeMap<>();
        ClusterState state = newerTopology.agreement().state();
        if (isMoving && !state.layout().isMoving() && newer.isFirstAlive()) {
            LOG.info("All partitions have moved.");
        }
        isMoving = state.layout().isMoving();
        for (RegisteredMember member : state.members()) {
            newest.put(member.number(), member.role());
        }
        if (!newest.equals(roles) || state.layout().replicas() != replicas) {
            roles = newest;
            replicas = state.layout().replicas();
            changedNanos = nowNanos();
            nextNanos = changedNanos;
        }
    }

    /** Called several times a second. */
    public void tick() {
        ClusterView current = view;
        Topology known = topology;
        if (isBusy || current == null || known == null || nowNanos() - nextNanos < 0 || !current.isFirstAlive()) {
            return;
        }
        ClusterState state = known.agreement().state();
        nextNanos = nowNanos() + PAUSE_NANOS * Math.ceilDiv(state.layout().partitions(), PARTITIONS_PER_PAUSE);
        if (state.layout().isMoving()) {
            reportWaiting(current, known.placement());
            goOn(current, known);
        } else if (!state.moves().isPaused()
                && nowNanos() - changedNanos >= surroundings.settings().moves().afterNanos()) {
            lost(state, current.living())
                    .ifPresentOrElse(member -> replace(state, member), () -> begin(current, known));
        }
    }

    private void reportWaiting(ClusterView current, long version) {
        boolean isWaiting = version == steppedVersion && nowNanos() - reportNanos > 0;
        if (isWaiting) {
            AwaitedMember.of(current, any -> 0)
                    .forEach(awaited -> LOG.info(
                            "No move has advanced for a minute. {} partitions wait for {}: {}.",
                            awaited.partitions(),
                            awaited.node(),
                            awaited.reason()));
        }
        if (isWaiting || version != steppedVersion) {
            steppedVersion = version;
            reportNanos = nowNanos() + REPORT_NANOS;
        }
    }

    /**
     * A member that has been dead for so long that other members are to take its place. A member is not replaced if a
     * partition would have no live majority without that member.
     */
    private Optional<RegisteredMember> lost(ClusterState state, BitSet living) {
        long limitNanos = surroundings.settings().moves().replaceAfterNanos();
        return state.members().stream()
                .filter(member -> limitNanos > 0
                        && nowNanos() - deadSinceNanos.getOrDefault(member.node(), nowNanos()) >= limitNanos
                        && state.withoutMajorityAfter(member, living::get) == 0
                        && !mayBeCutOff(state, state.regions().named(member.number()), living))
                .findFirst();
    }

    /**
     * Whether a region lacks a live majority of its members, which may mean that the region is cut off and not dead.
     * Members are counted instead of replicas, to protect also a region that has no replicas yet.
     */
    private static boolean mayBeCutOff(ClusterState state, String region, BitSet living) {
        int[] members = state.numbers().stream()
                .filter(number -> state.regions().named(number).equals(region))
                .toArray();
        return !region.isEmpty() && !Placement.hasMajority(members, living::get);
    }

    private void replace(ClusterState state, RegisteredMember member) {
        LOG.warn(
                "Node {} has been dead for more than {} s. It is removed, and its partitions get new replicas.",
                member.node(),
                TimeUnit.NANOSECONDS.toSeconds(surroundings.settings().moves().replaceAfterNanos()));
        // If the removal is refused, it is tried again after the same waiting time.
        deadSinceNanos.put(member.node(), nowNanos());
        propose(state, new MemberChange.Remove(member.node(), member.instance()));
    }

    /** Plans a layout that fits the present members, and begins the moves that it needs. */
    private void begin(ClusterView current, Topology known) {
        ClusterState state = known.agreement().state();
        BitSet living = current.living();
        Fitting now = new Fitting(state, living);
        if (now.equals(fitting)) {
            return;
        }
        isBusy = true;
        var _ = CompletableFuture.supplyAsync(
                        () -> surroundings.settings().moves().isAutomatic()
                                ? LayoutPlan.of(state, living::get)
                                : LayoutPlan.ofDepartures(state, living::get),
                        surroundings.planner())
                .whenComplete((targets, failure) -> surroundings.scheduler().execute(() -> {
                    isBusy = false;
                    if (failure != null) {
                        LOG.error("The next layout could not be computed.", failure);
                        fitting = now;
                    } else if (targets.isEmpty()) {
                        fitting = now;
                    } else {
                        checkDisks(known, targets);
                    }
                }));
    }

    private void checkDisks(Topology known, SortedMap<PartitionId, List<Integer>> targets) {
        isBusy = true;
        List<ReplicaClient> storages =
                known.all().stream().filter(ReplicaClient::isReachable).toList();
        GatheredAnswers.askWithin(
                PATIENCE_NANOS,
                storages,
                surroundings.scheduler(),
                GatheredAnswers.calling(new Requests.Usage()),
                answers -> surroundings.scheduler().execute(() -> begin(known.agreement(), targets, answers)));
    }

    /** Begins the moves whose target disks have enough space. */
    private void begin(
            Agreement agreement,
            SortedMap<PartitionId, List<Integer>> targets,
            Map<ReplicaClient, Outcome<StorageUse>> answers) {
        isBusy = false;
        SortedMap<Integer, StorageUse> usages = new TreeMap<>();
        GatheredAnswers.done(answers)
                .forEach((node, usage) -> agreement.numberOf(node).ifPresent(number -> usages.put(number, usage)));
        NumberedLayout layout = agreement.state().layout();
        Set<Integer> full = new DiskCheck(usages).full(layout, targets);
        if (!full.isEmpty()) {
            LOG.warn(
                    "The disks of {} have too little space for the partitions that are to move there. Free some, or "
                            + "give these nodes a lower capacity.",
                    agreement
                            .layout()
                            .named(full.stream()
                                    .mapToInt(Integer::intValue)
                                    .sorted()
                                    .toArray()));
            nextNanos = nowNanos() + FULL_NANOS;
        }
        SortedMap<PartitionId, List<Integer>> fitting = DiskCheck.without(full, layout, targets);
        if (!fitting.isEmpty()) {
            LOG.info("{} partitions begin to move to other members.", fitting.size());
            propose(agreement.state(), new LayoutChange.Move(layout.version(), fitting));
        }
    }

    private void goOn(ClusterView current, Topology known) {
        NumberedLayout layout = known.agreement().state().layout();
        Set<PartitionId> asked = new LinkedHashSet<>(layout.which(Placement::isMoving));
        Set<PartitionId> unrecovered = shrinks.pending(known);
        Set<NodeId> holders = new LinkedHashSet<>();
        asked.forEach(partition -> holders.addAll(known.agreement().membersOf(partition)));
        List<ReplicaClient> replicas = holders.stream()
                .map(known::replica)
                .filter(ReplicaClient::isReachable)
                .toList();
        isBusy = true;
        GatheredAnswers.askWithin(
                PATIENCE_NANOS,
                replicas,
                surroundings.scheduler(),
                GatheredAnswers.calling(new Requests.Clocks(asked)),
                answers ->
                        surroundings.scheduler().execute(() -> answered(current, known, asked, unrecovered, answers)));
    }

    private void answered(
            ClusterView current,
            Topology known,
            Set<PartitionId> asked,
            Set<PartitionId> unrecovered,
            Map<ReplicaClient, Outcome<List<PartitionClock>>> answers) {
        isBusy = false;
        Agreement agreement = known.agreement();
        Map<PartitionId, Map<Integer, PartitionClock>> clocks = new TreeMap<>();
        asked.forEach(partition -> clocks.put(partition, new TreeMap<>()));
        GatheredAnswers.done(answers).forEach((node, told) -> {
            int number = agreement.numberOf(node).orElseThrow();
            told.forEach(clock -> Optional.ofNullable(clocks.get(clock.partition()))
                    .ifPresent(ofPartition -> ofPartition.put(number, clock)));
        });
        clocks.keySet().removeAll(unrecovered);
        ClusterState state = agreement.state();
        BitSet away = away(current, state);
        List<PartitionId> hopeless = asked.stream()
                .filter(partition -> RebalanceDecision.isHopeless(
                                state.layout().placementOf(partition.number()), state::hasNumber, away::get)
                        || blocksLocalWrites(state.layout().placementOf(partition.number()), state, away))
                .toList();
        Optional<LayoutChange> change = hopeless.isEmpty()
                ? decision.next(
                        state.layout(),
                        clocks,
                        awaited(current, state, away)::get,
                        placement -> LocalMove.of(placement, state),
                        state::hasNumber)
                : Optional.of(new LayoutChange.Abort(state.layout().version(), hopeless));
        if (change.orElse(null) instanceof LayoutChange.Advance(long version, List<PartitionId> ready)) {
            isBusy = true;
            pacing.filter(ready, known, free -> {
                isBusy = false;
                if (!free.isEmpty()) {
                    propose(state, new LayoutChange.Advance(version, free));
                }
            });
        } else {
            change.ifPresent(next -> propose(state, next));
        }
    }

    /**
     * The members whose answers a move waits for: the live ones, and those that are leaving the cluster, because they
     * have yet to hand their partitions over. A leaving member that is down is awaited for {@link #AWAY_MILLIS}, since
     * it may only be restarting.
     */
    private static BitSet awaited(ClusterView current, ClusterState state, BitSet away) {
        BitSet awaited = (BitSet) current.living().clone();
        state.members().stream()
                .filter(member -> member.role().leaving() && !away.get(member.number()))
                .forEach(member -> awaited.set(member.number()));
        return awaited;
    }

    private static boolean blocksLocalWrites(Placement placement, ClusterState state, BitSet away) {
        IntPredicate isThere = member -> state.hasNumber(member) && !away.get(member);
        return placement.phase() == Placement.Phase.JOINING
                && Arrays.stream(placement.next()).anyMatch(member -> placement.isJoining(member) && away.get(member))
                && LocalMove.of(placement, state).stream().anyMatch(move -> move.blocksWrites(isThere));
    }

    /** The members that have been dead for longer than a restart takes. */
    private BitSet away(ClusterView current, ClusterState state) {
        long sinceMillis = surroundings.clock().wallMillis() - AWAY_MILLIS;
        BitSet away = new BitSet();
        for (RegisteredMember member : state.members()) {
            if (current.member(member.node())
                    .filter(seen -> !seen.isLive() && seen.sinceMillis() <= sinceMillis)
                    .isPresent()) {
                away.set(member.number());
            }
        }
        return away;
    }

    private void propose(ClusterState state, StateChange change) {
        isBusy = true;
        LOG.debug("Proposes {}.", change);
        var _ = cluster.agreeOn(state.clusterId(), change)
                .whenComplete((done, failure) -> surroundings.scheduler().execute(() -> {
                    isBusy = false;
                    if (failure != null) {
                        LOG.debug("That was not agreed on: {}", String.valueOf(failure.getMessage()));
                    }
                }));
    }

    private long nowNanos() {
        return surroundings.clock().monotonicNanos();
    }
}
