package io.dotkv.replication.converge;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Storage;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pulls from a group of peers: those of the own region, or those of all other regions. Each lane has its own
 * schedule, slots and busy partitions, so a peer of one lane never delays a pull of the other.
 *
 * <p>On the scheduler of the layer only.
 */
final class PullLane {
    /** After a pull with so many events, more are likely to come: a sweep goes on when its peers have reported. */
    private static final long MANY_EVENTS = 8_192;

    private final Storage own;
    private final ReplicationPorts ports;
    private final PullSchedule schedule;
    private final PullReports reports;
    private final Rules rules;
    private final PullRounds rounds = new PullRounds();
    private final Map<NodeId, Running> running = new TreeMap<>();
    private SortedMap<NodeId, Set<PartitionId>> shared = new TreeMap<>();
    private @Nullable Topology topology;
    private long placement;
    private long hurriesUntilNanos = Long.MIN_VALUE;

    /** In what the lanes differ. */
    interface Rules {
        /** For so long a pull from which nothing comes keeps its partitions from other peers. */
        long patienceNanos();

        /** Makes a pull that is to start now. */
        Pull pull(Topology current, NodeId node, Set<PartitionId> partitions, Consumer<Pull.Ended> onEnd);

        /** A pull has ended, and the schedule knows it. */
        void ended(NodeId node, PullRounds.Part part, Pull.Ended ended);

        /** Whether a peer that has deferred a partition is asked again soon. */
        boolean hurriesDeferred();
    }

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

    PullLane(Storage own, ReplicationPorts ports, PullSchedule schedule, PullReports reports, Rules rules) {
        this.own = own;
        this.ports = ports;
        this.schedule = schedule;
        this.reports = reports;
        this.rules = rules;
    }

    /**
     * The cluster is this now.
     *
     * @param peers the partitions to pull from each peer of this lane
     * @param wanted the partitions that any lane pulls
     */
    void topology(Topology newer, SortedMap<NodeId, Set<PartitionId>> peers, Set<PartitionId> wanted) {
        topology = newer;
        SortedMap<NodeId, Set<PartitionId>> before = shared;
        shared = peers;
        // A donor that lets go still has its snapshot.
        running.values().stream()
                .filter(one -> !wanted.containsAll(one.part.partitions()))
                .forEach(one -> one.pull.giveUp("moves are paused, or partitions have moved"));
        schedule.peers(shared.keySet(), nowNanos());
        if (newer.placement() > placement || !shared.equals(before)) {
            placement = newer.placement();
            rounds.restart();
        }
    }

    Set<NodeId> peers() {
        return shared.keySet();
    }

    /** The pulls that run, by peer. */
    Map<NodeId, Pull> running() {
        Map<NodeId, Pull> pulls = new TreeMap<>();
        running.forEach((node, one) -> pulls.put(node, one.pull));
        return pulls;
    }

    /** The partitions of which a full answer has brought something within so many nanoseconds. */
    Set<PartitionId> copying(long withinNanos) {
        Set<PartitionId> copied = new TreeSet<>();
        running.values().stream()
                .filter(one -> nowNanos() - one.progressedNanos <= withinNanos)
                .forEach(one -> one.pull.copying().ifPresent(copied::add));
        return copied;
    }

    /** How many rounds have begun so far. */
    long roundsBegun() {
        return rounds.begun();
    }

    boolean isPulling(NodeId node) {
        return running.containsKey(node);
    }

    /** All rounds begin anew. */
    void restart() {
        rounds.restart();
    }

    /** The round with one peer begins anew, now. */
    void restart(NodeId node) {
        rounds.restart(node);
        demand(node);
    }

    /** Every peer is due soon. */
    void hint() {
        schedule.hint(nowNanos());
    }

    /** Every peer is due now. */
    void demand() {
        schedule.demand(nowNanos());
    }

    void demand(NodeId node) {
        schedule.demand(node, nowNanos());
    }

    void beginDue() {
        Topology current = topology;
        if (current == null || !own.isReachable()) {
            return;
        }
        for (NodeId node :
                schedule.begin(nowNanos(), node -> current.replica(node).isReachable())) {
            begin(current, node);
        }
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
        Pull pull = rules.pull(
                current, node, part.partitions(), ended -> ports.scheduler().execute(() -> ended(node, part, ended)));
        running.put(node, new Running(pull, part, nowNanos()));
        long wallMillis = ports.clock().wallMillis();
        pull.start(
                current.placement(),
                number.getAsInt(),
                part.partitions(),
                current.all().getFirst().timeOfClocks(wallMillis));
    }

    /**
     * The partitions that something comes for; those of a pull from which nothing has come lately are not waited for.
     */
    private Set<PartitionId> busy() {
        Set<PartitionId> busy = new LinkedHashSet<>();
        for (Running one : running.values()) {
            if (nowNanos() - one.progressedNanos <= rules.patienceNanos() || one.pull.isJoiningRange()) {
                busy.addAll(one.part.partitions());
            }
        }
        return busy;
    }

    private void ended(NodeId node, PullRounds.Part part, Pull.Ended ended) {
        running.remove(node);
        boolean failed = !ended.trouble().isEmpty();
        if (ended.events() >= MANY_EVENTS) {
            hurriesUntilNanos = nowNanos() + ports.settings().pulls().intervalNanos();
        }
        PullRounds.Round round = part.round();
        if (!ended.deferred().isEmpty()) {
            round.defer();
        }
        boolean isOver = rounds.ended(node, part, failed, !ended.allVote() || nowNanos() < hurriesUntilNanos);
        Topology current = topology;
        if (current != null && round.isCurrent()) {
            current.find(node).ifPresent(replica -> replica.pulledUnder(placement));
        }
        if (isOver) {
            boolean isSoon = (round.isDeferred() && !failed) ? rules.hurriesDeferred() : round.isSoonAgain();
            schedule.ended(node, isSoon, nowNanos());
        } else {
            schedule.goOn(node, nowNanos());
        }
        reports.ended(node, ended, round.isComplete(), nowNanos());
        rules.ended(node, part, ended);
        if (!failed) {
            beginDue();
        }
    }

    void giveUpStalled() {
        long nowNanos = nowNanos();
        for (Map.Entry<NodeId, Running> entry : running.entrySet()) {
            Running one = entry.getValue();
            long progress = one.pull.progress();
            if (progress != one.progress) {
                one.progress = progress;
                one.progressedNanos = nowNanos;
                reports.progressed(entry.getKey());
            } else if (nowNanos - one.progressedNanos > ports.settings().pulls().stallNanos()) {
                one.pull.giveUp("no message for a long time");
            } else if (nowNanos - one.progressedNanos > rules.patienceNanos() && !one.pull.isJoiningRange()) {
                reports.waits(entry.getKey(), "it sends nothing", one.progressedNanos);
            }
        }
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
