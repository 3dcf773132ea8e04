package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the deltas of this process to other regions: chooses the relays, and is the shell of one {@link Outbox} for
 * each region.
 *
 * <p>Any thread. The outboxes decide under one lock, and the writes are told outside of it.
 */
final class FarSender {

    /** Deltas for which no client waits are collected for so long. */
    private static final long COLLECT_NANOS = 5_000_000;

    private static final long SWEEP_NANOS = 50_000_000;

    private final LinkPeers peers;
    private final Heartbeats heartbeats;
    private final ReplicationPorts ports;
    private final RandomSource random;
    private final LinkBatches<LinkMessage.Relayed> batches;
    private final Map<String, Outbox> outboxes = new TreeMap<>();
    private boolean isSweeping;

    FarSender(LinkPeers peers, Heartbeats heartbeats, ReplicationPorts ports, RandomSource random) {
        this.peers = peers;
        this.heartbeats = heartbeats;
        this.ports = ports;
        this.random = random;
        this.batches = new LinkBatches<>(
                ports.scheduler(), COLLECT_NANOS, (relay, deltas) -> peers.send(relay, new LinkMessage.Deltas(deltas)));
    }

    /** @param targets the far replicas that are to get the delta, a bit for each */
    void send(FarWrite write, long targets) {
        List<ReplicaClient> replicas = write.replicas();
        for (long left = targets; left != 0; ) {
            String region = replicas.get(Long.numberOfTrailingZeros(left)).region();
            long ofRegion = 0;
            for (int replica = 0; replica < replicas.size(); replica++) {
                ofRegion |= replicas.get(replica).region().equals(region) ? 1L << replica : 0;
            }
            Crossing crossing = new Crossing(write, ofRegion, left & ofRegion, nowNanos());
            NodeId relay = relayOf(crossing, region);
            decide(region, (outbox, effects) -> outbox.add(crossing, relay, effects));
            left &= ~ofRegion;
        }
    }

    /**
     * A node ranks the members of a region alike for all partitions, so that its deltas share batches and keep their
     * order. Different nodes begin at different members. Null if the delta is to go to each replica.
     */
    private @Nullable NodeId relayOf(Crossing crossing, String region) {
        RegionMap map = peers.map();
        List<NodeId> members = map.membersOf(region);
        int first = Math.max(0, map.membersOf(map.region()).indexOf(map.self()));
        NodeId silent = null;
        for (int rank = 0; rank < members.size(); rank++) {
            NodeId node = members.get((first + rank) % members.size());
            int replica = crossing.indexOf(node);
            if (replica >= 0 && crossing.write.replicas().get(replica).isReachable()) {
                if (heartbeats.isInTouch(node, crossing.beganNanos)) {
                    return node;
                }
                silent = silent == null ? node : silent;
            }
        }
        // A full link makes relays silent too, and a copy for each replica would only fill it further.
        return crossing.write.isAwaited() ? null : silent;
    }

    void confirmed(String region, LinkMessage.Confirmations message) {
        long nowNanos = nowNanos();
        decide(region, (outbox, effects) -> message.answers().forEach(each -> outbox.relayed(each, nowNanos, effects)));
    }

    /** See {@link Outbox#lagNanos}. */
    synchronized long lagNanos(String region, long nowNanos) {
        return outboxOf(region).lagNanos(nowNanos);
    }

    /** See {@link Outbox#confirmedUpTo}. */
    synchronized void confirmedUpTo(String region, long markNanos) {
        outboxOf(region).confirmedUpTo(markNanos);
    }

    /** Whether no delta is on its way. */
    synchronized boolean isIdle() {
        return outboxes.values().stream().allMatch(Outbox::isEmpty);
    }

    private Outbox outboxOf(String region) {
        return outboxes.computeIfAbsent(
                region, _ -> new Outbox(ports.settings().calls().maxBytes(), random.nextLong() >>> 2));
    }

    private void sweep() {
        List<String> regions;
        synchronized (this) {
            isSweeping = false;
            regions = new ArrayList<>(outboxes.keySet());
        }
        regions.forEach(region -> decide(region, (outbox, effects) -> outbox.sweep(nowNanos(), effects)));
    }

    private void decide(String region, BiConsumer<Outbox, List<Outbox.Effect>> event) {
        List<Outbox.Effect> effects = new ArrayList<>(2);
        synchronized (this) {
            Outbox outbox = outboxOf(region);
            event.accept(outbox, effects);
            if (!isSweeping && !outbox.isEmpty()) {
                isSweeping = true;
                ports.scheduler().schedule(this::sweep, SWEEP_NANOS);
            }
        }
        effects.forEach(effect -> carryOut(region, effect));
    }

    private void carryOut(String region, Outbox.Effect effect) {
        switch (effect) {
            case Outbox.Effect.Relay(NodeId relay, LinkMessage.Relayed delta, long sizeBytes) ->
                batches.add(relay, delta, sizeBytes, delta.isAwaited());
            case Outbox.Effect.Direct(long id, FarWrite write, long replicas) ->
                forEach(replicas, replica -> call(region, id, write, replica));
            case Outbox.Effect.Tell(FarWrite write, long replicas, Outcome<Confirmation> outcome) ->
                forEach(replicas, replica -> write.answered(replica, outcome));
            case Outbox.Effect.Missed(FarWrite write) -> {
                var _ = write.ended().thenRun(() -> decide(region, (outbox, _) -> outbox.missedEnded(nowNanos())));
            }
        }
    }

    private void call(String region, long id, FarWrite write, int index) {
        Consumer<Outcome<Confirmation>> taker =
                outcome -> decide(region, (outbox, effects) -> outbox.answered(id, index, outcome, effects));
        ReplicaClient replica = write.replicas().get(index);
        if (replica.isReachable()) {
            replica.apply(write.apply(), taker);
        } else {
            taker.accept(Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "it cannot be reached")));
        }
    }

    private static void forEach(long replicas, IntConsumer action) {
        for (long left = replicas; left != 0; left &= left - 1) {
            action.accept(Long.numberOfTrailingZeros(left));
        }
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
