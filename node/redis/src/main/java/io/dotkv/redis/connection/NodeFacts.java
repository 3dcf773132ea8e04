package io.dotkv.redis.connection;

import io.dotkv.kernel.NodeId;
import io.dotkv.redis.pubsub.SubscriptionCounts;
import io.dotkv.redis.script.ScriptMemory;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.shard.ShardClient;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.storage.api.DatabaseSize;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What {@code INFO} tells of the node.
 *
 * @param version of DotKV
 * @param zone empty if the node has none
 * @param isClusterMode whether it answers clients as a node of a Redis cluster
 * @param port on which the Redis port listens
 * @param isServing whether it takes commands on keys
 * @param lags those between regions; none without regions
 */
public record NodeFacts(
        String name,
        String version,
        String zone,
        Disk disk,
        boolean isClusterMode,
        IntSupplier port,
        int maxConnections,
        BooleanSupplier isServing,
        Keys keys,
        Parts parts,
        Peers peers,
        Supplier<List<RegionLag>> lags) {

    /** The version of Redis whose commands and replies are meant. Libraries choose their commands by it. */
    static final String REDIS_VERSION = "7.2.4";

    /** The shard port is always in cluster mode. */
    boolean isClusterFor(Session session) {
        return isClusterMode || session.share() instanceof ShardClient;
    }

    /** The mode in {@code HELLO} and {@code INFO}. */
    String mode(Session session) {
        return isClusterFor(session) ? "cluster" : "standalone";
    }

    /** When a write of this node reaches its disk. */
    public enum Disk {
        /** Never, since the engine keeps all in memory. */
        NONE,
        /** Within a second. */
        PERIODIC,
        /** Before it is confirmed. */
        SYNCED
    }

    /** What other parts of the node tell of themselves. */
    public record Parts(
            Supplier<ScriptMemory> scripts,
            Supplier<SubscriptionCounts> subscriptions,
            LongSupplier rejectedConnections,
            Supplier<Optional<Certificate>> certificate) {}

    /**
     * What this node knows of the members.
     *
     * @param home where the commands of the Redis port run now; empty without a home
     * @param responds whether a member is reachable, and not silent
     * @param clusterId empty until the node is in a cluster
     */
    public record Peers(Supplier<Optional<NodeId>> home, Predicate<NodeId> responds, Supplier<String> clusterId) {}

    /** The one that the node shows to clients. */
    public record Certificate(String serial, Instant expiresAt) {}

    /** What the storage and the eviction of this process know of keys. */
    public record Keys(
            Supplier<CompletionStage<List<DatabaseSize>>> sizes,
            LongSupplier expired,
            LongSupplier evicted,
            IntToLongFunction cacheBytes) {}
}
