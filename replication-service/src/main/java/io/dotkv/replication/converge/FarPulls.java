package io.dotkv.replication.converge;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The rules of pulls from other regions: the shell of {@link FarTurns} and of the {@link LinkQueue} of each peer.
 *
 * <p>On the scheduler of the layer only.
 */
final class FarPulls implements PullLane.Rules {
    /** A second peer that is asked for the same partition sends the same data across the link. */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    /** A near peer whose rounds fail is waited for during so many. */
    private static final int TRIES = 3;

    private final Storage own;
    private final ReplicationPorts ports;
    private final Consumer<Pull.Ended> onEnded;
    private final CopyLimit throttle;
    private final FarTurns turns;
    private final Map<NodeId, LinkQueue> queues = new TreeMap<>();

    /** By near peer, how many rounds with it have ended since it may be ahead. A complete one counts for all tries. */
    private final Map<NodeId, Integer> nearRounds = new TreeMap<>();

    /** @param onEnded is told of each pull that has ended */
    FarPulls(Storage own, ReplicationPorts ports, Consumer<Pull.Ended> onEnded) {
        this.own = own;
        this.ports = ports;
        this.onEnded = onEnded;
        this.throttle = new CopyLimit(ports.clock(), ports.scheduler());
        this.turns = new FarTurns(ports.settings().pulls().stallNanos());
    }

    /** These are the far peers now. */
    void peers(Set<NodeId> nodes, long bytesPerSecond) {
        throttle.limit(bytesPerSecond);
        queues.keySet().retainAll(nodes);
    }

    /** Partitions have moved, or this process was away: its own region is asked first. */
    void beginAnew() {
        nearRounds.clear();
        turns.forget(_ -> true);
    }

    /** A peer of any region was lost or has come back. */
    void changed(NodeId node) {
        nearRounds.remove(node);
        turns.forget(node::equals);
    }

    /** A pull from the own region has ended. */
    void pulledNear(NodeId node, PullRounds.Round round, Pull.Ended ended) {
        turns.gained(ended.events(), nowNanos());
        if (round.isOver()) {
            nearRounds.merge(node, round.isComplete() ? TRIES : 1, (some, more) -> Math.min(TRIES, some + more));
        }
    }

    /** Watches the links on which pulls run, and ends the pulls from peers that are lost. */
    void tick(Topology current, Map<NodeId, Pull> running) {
        running.forEach((node, pull) -> current.find(node)
                .filter(ReplicaClient::isReachable)
                .ifPresentOrElse(this::probe, () -> pull.giveUp("its storage cannot be reached")));
    }

    private LinkQueue probe(ReplicaClient peer) {
        LinkQueue queue = queues.computeIfAbsent(peer.node(), _ -> new LinkQueue());
        if (queue.probe(nowNanos())) {
            ReplicaClient.onEnd(peer.storage().call(new Requests.Fullness()), outcome -> {
                long endedNanos = nowNanos();
                ports.scheduler().execute(() -> queue.probed(outcome instanceof Outcome.Done, endedNanos));
            });
        }
        return queue;
    }

    @Override
    public long patienceNanos() {
        return PATIENCE_NANOS;
    }

    @Override
    public Pull pull(Topology current, NodeId node, Set<PartitionId> partitions, Consumer<Pull.Ended> onEnd) {
        ReplicaClient peer = current.replica(node);
        LinkQueue queue = probe(peer);
        Set<PartitionId> brief = turns.brief(node, partitions, partition -> leads(current, partition), nowNanos());
        return new Pull(own, peer.storage(), message -> throttle.after(message, queue::restNanos), onEnd)
                .fromAfar(new Requests.FarPull(brief));
    }

    /** Whether the own replica is the first of its region that can be reached, and has asked the others there. */
    private boolean leads(Topology current, PartitionId partition) {
        Layout layout = current.layout();
        List<NodeId> holders = layout.holdersOf(partition);
        int readers = layout.readersOf(partition).size();
        List<ReplicaClient> near = inTurn(current, holders.subList(0, readers), partition);
        near.addAll(inTurn(current, holders.subList(readers, holders.size()), partition));
        near.removeIf(replica -> !replica.isOwn() && !replica.isReachable());
        return !near.isEmpty()
                && near.getFirst().isOwn()
                && near.stream().skip(1).allMatch(peer -> nearRounds.getOrDefault(peer.node(), 0) >= TRIES);
    }

    /** Those in the own region, in an order that is the same at all nodes and spreads the partitions over them. */
    private static List<ReplicaClient> inTurn(Topology current, List<NodeId> nodes, PartitionId partition) {
        List<ReplicaClient> near = new ArrayList<>(nodes.stream()
                .sorted()
                .map(current::replica)
                .filter(replica -> !replica.isFar())
                .toList());
        Collections.rotate(near, partition.number());
        return near;
    }

    @Override
    public void ended(NodeId node, PullRounds.Part part, Pull.Ended ended) {
        if (ended.trouble().isEmpty()) {
            turns.answered(node, part.partitions(), ended.deferred(), nowNanos());
        } else if (!ended.deferred().isEmpty()) {
            turns.answered(node, ended.deferred(), ended.deferred(), nowNanos());
        }
        onEnded.accept(ended);
    }

    /** Not during a long copy: the clock of a replica that is being filled has many gaps, and is large. */
    @Override
    public boolean hurriesDeferred() {
        return turns.waitedNanos(nowNanos()) < ports.settings().pulls().intervalNanos();
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
