package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the clocks of replicas up to which time another region has the writes of this node's region. The audit
 * takes a sample of the clocks of the own region, and then asks the other region for its clocks until they contain the
 * sample. It is the shell of {@link ClockComparison}.
 *
 * <p>On the scheduler of the layer only.
 */
final class ClockAudit {

    private static final long PATIENCE_NANOS = 2_000_000_000L;

    /** The deltas of the newest events of a sample get so much head start. */
    private static final long HEAD_START_NANOS = 100_000_000L;

    /** An older sample is replaced, since it may have an event that was lost with a disk. */
    private static final long SAMPLE_NANOS = 30_000_000_000L;

    private final String region;
    private final ReplicationPorts ports;
    private final LongConsumer onConfirmed;
    private final Consumer<NodeId> onLacking;
    private @Nullable ClockComparison sample;
    private long sampledNanos;
    private long steppedNanos;
    private boolean isAsking;

    /**
     * @param region the other region
     * @param onConfirmed is told the time of a sample that a majority there has
     * @param onLacking is told the nodes there that lack a part of a sample
     */
    ClockAudit(String region, ReplicationPorts ports, LongConsumer onConfirmed, Consumer<NodeId> onLacking) {
        this.region = region;
        this.ports = ports;
        this.onConfirmed = onConfirmed;
        this.onLacking = onLacking;
        this.steppedNanos = nowNanos() - SAMPLE_NANOS;
    }

    /** Asks for clocks, unless the audit has done so within this time. */
    void step(Topology topology, long everyNanos) {
        long nowNanos = nowNanos();
        if (isAsking || nowNanos - steppedNanos < everyNanos) {
            return;
        }
        steppedNanos = nowNanos;
        if (reachable(topology, region).isEmpty()) {
            return;
        }
        isAsking = true;
        ClockComparison kept = sample;
        if (kept != null && kept.placement() == topology.placement() && nowNanos - sampledNanos < SAMPLE_NANOS) {
            compare(topology, kept, true);
            return;
        }
        sampledNanos = nowNanos;
        ask(topology, topology.region(), told -> {
            ClockComparison taken =
                    ClockComparison.of(topology, topology.region(), told).orElse(null);
            sample = taken;
            isAsking = taken != null;
            if (taken != null) {
                ports.scheduler().schedule(() -> compare(topology, taken, false), HEAD_START_NANOS);
            }
        });
    }

    /** @param isOverdue whether the deltas of the sample cannot be on their way any more */
    private void compare(Topology topology, ClockComparison taken, boolean isOverdue) {
        ask(topology, region, told -> {
            isAsking = false;
            ClockComparison.Verdict verdict = taken.with(region, told);
            if (verdict.isConfirmed()) {
                sample = null;
                onConfirmed.accept(sampledNanos);
            } else if (isOverdue) {
                verdict.lacking().forEach(onLacking);
            }
        });
    }

    private void ask(Topology topology, String asked, Consumer<Map<NodeId, List<PartitionClock>>> onEnd) {
        GatheredAnswers.askWithin(
                PATIENCE_NANOS,
                reachable(topology, asked),
                ports.scheduler(),
                GatheredAnswers.calling(new Requests.Clocks(Set.of())),
                answers -> ports.scheduler().execute(() -> onEnd.accept(GatheredAnswers.done(answers))));
    }

    private static List<ReplicaClient> reachable(Topology topology, String region) {
        return ClockComparison.replicasOf(topology, region).stream()
                .filter(ReplicaClient::isReachable)
                .toList();
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
