package io.dotkv.replication.link;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.LinkReceiver;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The links of one replication layer to the other regions. Until the cluster has regions, this class has no timer and
 * sends nothing.
 *
 * <p>{@link #viewed} must be called on the scheduler of the layer. Any thread may call the other methods.
 */
public final class RegionLinks implements LinkReceiver {

    private static final int TICKS_PER_BEAT = 4;
    private static final long TICK_NANOS = Heartbeats.INTERVAL_NANOS / TICKS_PER_BEAT;

    /** How long a node that stops waits for the confirmations of its last deltas. */
    private static final long DRAIN_NANOS = 500_000_000;

    private static final long DRAIN_LOOK_NANOS = 20_000_000;

    private final ReplicationPorts ports;
    private final Runnable onLacking;
    private volatile @Nullable Parts parts;
    private volatile boolean isClosed;
    private int ticks;

    private record Parts(LinkPeers peers, Heartbeats heartbeats, FarSender sender, Relay relay, LagWatch lags) {}

    /** @param onLacking is told on the scheduler when the own storage lacks a write of another region */
    public RegionLinks(ReplicationPorts ports, Runnable onLacking) {
        this.ports = ports;
        this.onLacking = onLacking;
    }

    /** Takes a new view of the cluster. Called before any request gets the new topology. */
    public void viewed(ClusterView view, Topology topology) {
        Parts current = parts;
        if (current != null) {
            current.peers.viewed(view, topology);
            current.heartbeats.keepOnly(current.peers.all());
            current.relay.keepOnly(topology.agreement().nodes());
        } else if (topology.hasRegions()) {
            LinkPeers peers = new LinkPeers(ports.links(), view, topology);
            Heartbeats heartbeats = new Heartbeats(ports.random().nextLong());
            FarSender sender =
                    new FarSender(peers, heartbeats, ports, ports.random().fork());
            Parts made = new Parts(
                    peers, heartbeats, sender, new Relay(peers, ports), new LagWatch(peers, heartbeats, sender, ports));
            parts = made;
            ports.scheduler().execute(() -> tick(made));
        }
    }

    private void tick(Parts current) {
        if (isClosed) {
            return;
        }
        ports.scheduler().schedule(() -> tick(current), TICK_NANOS);
        current.lags.tick();
        ticks = (ticks + 1) % TICKS_PER_BEAT;
        if (ticks == 1) {
            long nowNanos = ports.clock().monotonicNanos();
            RegionReport report = current.lags.report(nowNanos);
            for (NodeId member : current.peers.all()) {
                current.peers.send(member, current.heartbeats.beatFor(member, report, nowNanos));
            }
            ReplicaClient first = current.peers.topology().all().getFirst();
            if (first.isOwn()) {
                current.lags
                        .isolation()
                        .ifPresent(known ->
                                ReplicaClient.onEnd(first.storage().call(new Requests.NoteIsolation(known)), _ -> {}));
            }
            if (current.peers.sendHints()) {
                onLacking.run();
            }
        }
    }

    @Override
    public void receive(NodeId from, LinkMessage message) {
        Parts current = parts;
        if (current == null) {
            return;
        }
        if (!current.peers.all().contains(from)) {
            if (current.peers.topology().agreement().numberOf(from).isEmpty()) {
                current.lags.heardStranger();
            }
            return;
        }
        switch (message) {
            case LinkMessage.Beat beat ->
                current.heartbeats.received(from, beat, ports.clock().monotonicNanos());
            case LinkMessage.Deltas deltas -> current.relay.pass(from, deltas);
            case LinkMessage.Confirmations answers ->
                current.peers
                        .topology()
                        .find(from)
                        .ifPresent(relay -> current.sender.confirmed(relay.region(), answers));
            case LinkMessage.PullHint _ -> ports.scheduler().execute(onLacking);
        }
    }

    /**
     * Sends the delta of a write whose topology has regions. This method never blocks, and never refuses.
     *
     * @param targets the far replicas that are to get the delta. Bit i stands for {@code write.replicas().get(i)}
     */
    public void send(FarWrite write, long targets) {
        Objects.requireNonNull(parts).sender.send(write, targets);
    }

    /** Notes that a replica may lack a write made outside its region, so that the replica is told to pull soon. */
    public void unconfirmed(ReplicaClient replica) {
        Parts current = parts;
        if (current != null && replica.isReachable()) {
            current.peers.lacks(replica.node());
        }
    }

    /** The lag from each region to each other region that is to have replicas; empty in a cluster without regions. */
    public List<RegionLag> lags() {
        Parts current = parts;
        return current == null ? List.of() : current.lags.lags();
    }

    /**
     * An upper bound for the lag with which writes of other regions reach the replicas that serve this node's local
     * requests; empty if no bound is known. If this node's region has no replicas, the lag to the first region with
     * replicas is taken. The lag from a region without replicas counts only while that region's heartbeats arrive,
     * because no data is lost with such a region.
     */
    public OptionalLong incomingLagNanos() {
        Parts current = parts;
        if (current == null) {
            return OptionalLong.of(0);
        }
        RegionMap map = current.peers.map();
        String home = map.counted().isEmpty() || map.counted().contains(map.region())
                ? map.region()
                : map.counted().getFirst();
        List<OptionalLong> bounds = current.lags.lags().stream()
                .filter(lag ->
                        lag.to().equals(home) && (lag.isUp() || map.counted().contains(lag.from())))
                .map(RegionLag::atMostNanos)
                .toList();
        return bounds.stream().anyMatch(OptionalLong::isEmpty)
                ? OptionalLong.empty()
                : OptionalLong.of(
                        bounds.stream().mapToLong(OptionalLong::getAsLong).max().orElse(0));
    }

    /** Completes when no delta is on its way, or after a short time. */
    public CompletionStage<Void> drain() {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        completeWhenIdle(drained, DRAIN_NANOS);
        return drained;
    }

    private void completeWhenIdle(CompletableFuture<Void> drained, long leftNanos) {
        Parts current = parts;
        if (current == null || leftNanos <= 0 || current.sender.isIdle()) {
            drained.complete(null);
        } else {
            ports.scheduler().schedule(() -> completeWhenIdle(drained, leftNanos - DRAIN_LOOK_NANOS), DRAIN_LOOK_NANOS);
        }
    }

    public void close() {
        isClosed = true;
    }
}
