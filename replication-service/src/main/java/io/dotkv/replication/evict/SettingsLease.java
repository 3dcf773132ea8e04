package io.dotkv.replication.evict;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.route.Topology;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The right to evict under some settings. A node that was cut off reaches the replicas again before it hears that a
 * policy has ended, so it asks the cluster register first. One call at a time.
 */
final class SettingsLease {
    private final Cluster cluster;
    private final Clock clock;
    private long revision;
    private long endNanos;

    SettingsLease(Cluster cluster, Clock clock) {
        this.cluster = cluster;
        this.clock = clock;
    }

    /** Until when the settings of a topology may be acted on. Empty if they are outdated, or nobody can tell. */
    CompletionStage<OptionalLong> on(Topology topology) {
        SettingsRecord settings = CacheRules.settingsOf(topology);
        long askedNanos = clock.monotonicNanos();
        if (settings.revision() == revision && endNanos - askedNanos > Evictions.LEASE_NANOS / 2) {
            return CompletableFuture.completedFuture(OptionalLong.of(endNanos));
        }
        return cluster.agreeOn(topology.agreement().clusterId(), new SettingsChange(settings))
                .handle((_, refusal) -> {
                    if (refusal != null) {
                        return OptionalLong.empty();
                    }
                    revision = settings.revision();
                    endNanos = askedNanos + Evictions.LEASE_NANOS;
                    return OptionalLong.of(endNanos);
                });
    }
}
