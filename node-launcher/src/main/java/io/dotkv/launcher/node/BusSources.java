package io.dotkv.launcher.node;

import io.dotkv.bus.Bus;
import io.dotkv.bus.FarMembers;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.redis.pubsub.ExpiryEvents;
import io.dotkv.redis.pubsub.KeyspaceEvents;
import io.dotkv.redis.tracking.Invalidations;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.local.LocalStorage;
import org.jspecify.annotations.Nullable;

/** Tells the bus of the members, and of the keys that change, expire or are evicted in this process. */
final class BusSources {
    private BusSources() {}

    /** @param level of the Redis port */
    static void connect(
            Bus bus, Consistency level, Cluster members, @Nullable LocalStorage storage, LocalReplication replication) {
        ExpiryEvents expiry = new ExpiryEvents(bus);
        if (storage != null) {
            storage.onExpiry(expiry);
            storage.onRows(new Invalidations(bus));
        }
        var _ = members.watch(view -> {
            bus.follow(view.members(), FarMembers.of(view, level.isLocalWithRegions()));
            expiry.follow(view);
        });
        replication.evictions().onEviction(new KeyspaceEvents(bus)::evicted);
    }
}
