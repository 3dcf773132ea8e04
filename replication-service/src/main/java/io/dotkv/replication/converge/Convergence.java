package io.dotkv.replication.converge;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.UnackedWrites;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the node's replicas converge with those of its peers. It pulls from each peer when {@link PullSchedule}
 * decides. The only mechanism by which writes reach a replica that did not take them at once.
 *
 * <p>On the scheduler of the layer only, but for {@link #status}, which any thread may call.
 */
public final class Convergence {
    public static final long TICK_NANOS = 250_000_000;
    private static final long PATIENCE_NANOS = 2_000_000_000;

    /** A process that was away for so long has missed what came meanwhile, or has it in its sockets still. */
    private static final long AWAY_NANOS = 1_000_000_000;

    /** For so long a replica that has come back may lack writes, as far as others can tell. */
    private static final long RETURN_NANOS = 30_000_000_000L;

    /** After a pull with so many events, more are likely to come: a sweep goes on when its peers have reported. */
    private static final long MANY_EVENTS = 8_192;

    private final Storage own;
    private final ReplicationPorts surroundings;
    private final Runnable onOwnForgot;
    private final Consumer<ReplicaClient> onLate;
    private final UnackedWrites lateDeltas = new UnackedWrites();
    private final PullSchedule schedule;
    private final PullRounds rounds = new PullRounds();
    private final Map<NodeId, Running> running = new TreeMap<>();
    private final CopyLimit throttle;
    private final PullReports reports = new PullReports();
    private volatile long lookedNanos;
    private @Nullable Topology topology;
    private SortedMap<NodeId, Set<PartitionId>> shared = new TreeMap<>();
    private long placement;
    private long hurriesUntilNanos = Long.MIN_VALUE;

    private static final class Running {
        private final Pull pull;
        private final PullRounds.Part part;
        private long progress;
        private long progressedNanos;

        private Running(Pull pull, PullRounds.Part part, long nowNanos) {
            this.pull = pull;
            this.part = part;
            this.progressedNanos = nowNanos;
        }
    }

    /**
     * Pulls into the own storage.
     *
     * @param onOwnForgot is told when that does not know who it is
     * @param onLate is told which replica did not confirm what was sent to it a second ago
     */
    public Convergence(
            Storage own, ReplicationPorts surroundings, Runnable onOwnForgot, Consumer<ReplicaClient> onLate) {
        this.own = own;
        this.surroundings = surroundings;
        this.onOwnForgot = onOwnForgot;
        this.onLate = onLate;
        this.throttle = new CopyLimit(surroundings.clock(), surroundings.scheduler());
        this.schedule = new PullSchedule(
                surroundings.settings().pulls(), surroundings.random().fork());
    }

    /** The cluster is this now. */
    public void topology(Topology newer, NodeId self) {
        if (newer.equals(topology)) {
            return;
        }
        topology = newer;
        SortedMap<NodeId, Set<PartitionId>> before = shared;
        shared = shared(newer, self);
        giveUpPaused();
        throttle.limit(newer.agreement().state().moves().bytesPerSecond());
        reports.peers(shared.keySet());
        schedule.peers(shared.keySet(), nowNanos());
        if (newer.placement() > placement || !shared.equals(before)) {
            placement = newer.placement();
            rounds.restart();
        }
    }

    /**
     * Whether the replica that is to coordinate a write of this partition may lack writes that were acknowledged:
     * because its node was away or cut off, and has not pulled from every peer that it can reach since. Any thread.
     *
     * @param coordinator the replica that is asked first
     */
    public boolean mayLag(Topology current, PartitionId partition, ReplicaClient coordinator, Consistency level) {
        long nowNanos = nowNanos();
        if (!coordinator.isOwn()) {
            return coordinator.unchangedForNanos(nowNanos) < RETURN_NANOS;
        }
        return nowNanos - lookedNanos > AWAY_NANOS || current.isAnyAhead(partition, level);
    }

    /** The own storage may have missed something: it has it again when it has pulled from all peers anew. */
    private void doubt() {
        Topology current = topology;
        if (current != null) {
            current.all().forEach(replica -> replica.pulledUnder(0));
        }
        rounds.restart();
    }

    /** Notices that a peer was lost or has come back, and that this process was away. */
    private void look(Topology current) {
        long nowNanos = nowNanos();
        boolean wasAway = nowNanos - lookedNanos > AWAY_NANOS;
        lookedNanos = nowNanos;
        boolean changed = false;
        for (ReplicaClient replica : current.all()) {
            changed |= replica.look(nowNanos) && (replica.isOwn() || shared.containsKey(replica.node()));
        }
        if (wasAway || changed) {
            doubt();
            schedule.demand(nowNanos);
        }
        shared.keySet().stream()
                .filter(node ->
                        !running.containsKey(node) && !current.replica(node).isReachable())
                .forEach(node -> reports.waits(node, "its storage cannot be reached", nowNanos));
        if (shared.keySet().stream().anyMatch(node -> isUnheard(current.replica(node)))) {
            listen(current);
        }
    }

    private static boolean isUnheard(ReplicaClient peer) {
        return peer.isReachable() && !peer.isHeard();
    }

    /** Finds out which peers have pulled from the own storage. */
    private void listen(Topology current) {
        ReplicaClient.onEnd(
                own.call(new Requests.Describe()),
                outcome -> surroundings.scheduler().execute(() -> {
                    if (outcome instanceof Outcome.Done<StorageDescription>(StorageDescription told)) {
                        told.peers().forEach(lag -> heard(current, lag));
                    }
                }));
    }

    private void heard(Topology current, PeerLag lag) {
        long nowNanos = nowNanos();
        for (NodeId node : current.layout().named(new int[] {lag.node()})) {
            ReplicaClient peer = current.replica(node);
            if (shared.containsKey(node) && peer.heard(lag.reportedAgoNanos(), nowNanos)) {
                peer.pulledUnder(0);
                rounds.restart(node);
                schedule.demand(node, nowNanos);
            }
        }
    }

    /** Begins the pulls that are due and gives up those that have stalled. Called every {@link #TICK_NANOS}. */
    public void tick() {
        Topology current = topology;
        if (current == null) {
            return;
        }
        look(current);
        giveUpStalled();
        lateDeltas.late(current.all(), nowNanos()).forEach(onLate);
        beginDue(current);
    }

    private void beginDue(Topology current) {
        if (!own.isReachable()) {
            return;
        }
        for (NodeId node :
                schedule.begin(nowNanos(), node -> current.replica(node).isReachable())) {
            begin(current, node);
        }
    }

    /** The own replica has missed a write. */
    public void hint() {
        doubt();
        schedule.hint(nowNanos());
    }

    /** Pulls from every peer now. */
    public void demand() {
        doubt();
        schedule.demand(nowNanos());
        tick();
    }

    /** For each peer, what was last pulled from it. */
    public List<PeerStatus> status() {
        return reports.all();
    }

    private void begin(Topology current, NodeId node) {
        if (running.containsKey(node)) {
            // It was no peer for a while. The end of that pull makes it due again.
            return;
        }
        NodeId self = current.all().getFirst().node();
        OptionalInt number = current.agreement().numberOf(self);
        if (number.isEmpty()) {
            // This node is a member no more, and about to stop.
            return;
        }
        Set<PartitionId> common = shared.getOrDefault(node, Set.of());
        PullRounds.Part part = rounds.next(node, common, busy(), schedule.atOnce());
        if (part.partitions().isEmpty() && !common.isEmpty()) {
            schedule.goOn(node, nowNanos());
            return;
        }
        Pull pull = new Pull(
                own,
                current.replica(node).storage(),
                throttle::after,
                ended -> surroundings.scheduler().execute(() -> ended(node, part, ended)));
        running.put(node, new Running(pull, part, nowNanos()));
        pull.start(
                current.placement(),
                number.getAsInt(),
                part.partitions(),
                surroundings.clock().wallMillis());
    }

    /**
     * The partitions that something comes for; those of a pull from which nothing has come lately are not waited for.
     */
    private Set<PartitionId> busy() {
        Set<PartitionId> busy = new LinkedHashSet<>();
        for (Running one : running.values()) {
            if (nowNanos() - one.progressedNanos <= PATIENCE_NANOS || one.pull.isJoiningRange()) {
                busy.addAll(one.part.partitions());
            }
        }
        return busy;
    }

    private void ended(NodeId node, PullRounds.Part part, Pull.Ended ended) {
        running.remove(node);
        boolean failed = !ended.trouble().isEmpty();
        if (ended.events() >= MANY_EVENTS) {
            hurriesUntilNanos = nowNanos() + surroundings.settings().pulls().intervalNanos();
        }
        boolean isOver = rounds.ended(node, part, failed, !ended.allVote() || nowNanos() < hurriesUntilNanos);
        Topology current = topology;
        if (current != null && part.round().isCurrent()) {
            current.find(node).ifPresent(replica -> replica.pulledUnder(placement));
        }
        if (isOver) {
            schedule.ended(node, part.round().isSoonAgain(), nowNanos());
        } else {
            schedule.goOn(node, nowNanos());
        }
        reports.ended(node, ended, part.round().isComplete(), nowNanos());
        if (ended.ownForgot()) {
            onOwnForgot.run();
        }
        if (current != null && !failed) {
            beginDue(current);
        }
    }

    /** Ends the copies that run when moves are paused or aborted. A donor that lets go still has its snapshot. */
    private void giveUpPaused() {
        Set<PartitionId> wanted = new LinkedHashSet<>();
        shared.values().forEach(wanted::addAll);
        running.forEach((node, one) -> {
            if (!wanted.containsAll(one.part.partitions())) {
                one.pull.giveUp("moves are paused, or partitions have moved");
            }
        });
    }

    private void giveUpStalled() {
        long nowNanos = nowNanos();
        for (Map.Entry<NodeId, Running> entry : running.entrySet()) {
            Running one = entry.getValue();
            long progress = one.pull.progress();
            if (progress != one.progress) {
                one.progress = progress;
                one.progressedNanos = nowNanos;
                reports.progressed(entry.getKey());
            } else if (nowNanos - one.progressedNanos
                    > surroundings.settings().pulls().stallNanos()) {
                one.pull.giveUp("no message for a long time");
            } else if (nowNanos - one.progressedNanos > PATIENCE_NANOS && !one.pull.isJoiningRange()) {
                reports.waits(entry.getKey(), "it sends nothing", one.progressedNanos);
            }
        }
    }

    /** The partitions to pull from each peer. While moves are paused, new replicas copy nothing. */
    private static SortedMap<NodeId, Set<PartitionId>> shared(Topology current, NodeId self) {
        Layout layout = current.layout();
        int number = current.agreement().numberOf(self).orElse(0);
        boolean isPaused = current.agreement().state().moves().isPaused();
        SortedMap<NodeId, Set<PartitionId>> shared = new TreeMap<>();
        for (PartitionId partition : layout.heldBy(self)) {
            if (!isPaused || !layout.placementOf(partition).isJoining(number)) {
                layout.holdersOf(partition)
                        .forEach(peer -> shared.computeIfAbsent(peer, first -> new LinkedHashSet<>())
                                .add(partition));
            }
        }
        shared.remove(self);
        return shared;
    }

    private long nowNanos() {
        return surroundings.clock().monotonicNanos();
    }
}
