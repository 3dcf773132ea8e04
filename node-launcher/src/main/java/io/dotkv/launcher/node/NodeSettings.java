package io.dotkv.launcher.node;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.RuleChoice;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.discovery.DiscoverySettings;
import io.dotkv.discovery.Seed;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import io.dotkv.redis.connection.LocalSentinel;
import io.dotkv.redis.database.DeclaredCaches;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.ScrubSettings;
import io.dotkv.security.SecuritySettings;
import io.dotkv.server.WireCompression;
import io.dotkv.server.limits.MemoryPlan;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.grpc.codec.ProcessInfo;
import io.dotkv.storage.grpc.exchange.MemoryQuotas;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.metrics.MetricsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of one process of a node.
 *
 * @param services the layers that run in it
 * @param name the node's name
 * @param listen where all of them listen
 * @param advertise where other nodes reach them
 * @param data the folder for everything durable
 * @param joining how it finds its cluster, or forms one
 * @param remote addresses of layers that run elsewhere
 * @param layout its part of the data, and when partitions move
 * @param storage how the storage works
 * @param requests limits of requests
 * @param live the log, tracing and admission
 * @param wireCompression how messages to other nodes are compressed
 * @param scrub how the replicas of the node are scrubbed in the background
 * @param metrics where metrics go
 * @param memory how the memory is divided
 * @param cores the processors that the numbers of threads are chosen for
 * @param security TLS, authentication and the audit log
 * @param httpHosts the names under which the node answers HTTP without TLS, besides those of its addresses
 * @param redis the Redis port, if there is one
 * @param keyspaceEvents the classes of keyspace notifications, until a Redis client sets others
 * @param parentPid the process to end with
 * @param demo the file by which a demo reaches its node
 */
record NodeSettings(
        Set<Service> services,
        NodeId name,
        HostPort listen,
        HostPort advertise,
        Path data,
        Joining joining,
        Remote remote,
        LayoutChoice layout,
        StorageChoice storage,
        RequestLimits requests,
        InitialSettings live,
        WireCompression wireCompression,
        ScrubSettings scrub,
        MetricsSettings metrics,
        MemoryPlan memory,
        int cores,
        SecuritySettings security,
        List<String> httpHosts,
        Optional<RedisChoice> redis,
        String keyspaceEvents,
        OptionalLong parentPid,
        Optional<Path> demo) {
    private static final int MIN_KEY_BYTES = 8 << 20;
    private static final int BESIDE_LARGEST_VALUE = 4 << 20;

    NodeSettings {
        services = Set.copyOf(services);
    }

    /** The folder of the storage layer in a data folder. */
    static Path storageIn(Path data) {
        return data.resolve("storage");
    }

    /** The file in a data folder that tells whose storage it holds. */
    static Path identityIn(Path data) {
        return storageIn(data).resolve("identity");
    }

    /** What the process tells of itself, so that operators see where nodes differ. */
    ProcessInfo facts(LiveSettings current) {
        String version = NodeSettings.class.getPackage().getImplementationVersion();
        SortedMap<String, String> shared = new TreeMap<>();
        shared.put("engine", storage.engine().name());
        shared.put("durability", storage.durability().name().toLowerCase(Locale.ROOT));
        shared.put("compression", storage.compression().name().toLowerCase(Locale.ROOT));
        shared.put("max-siblings", Integer.toString(storage.maxSiblings()));
        shared.put("retain", storage.retention().millis().toString());
        shared.put("retain-mib", Long.toString(storage.retention().partitionBytes() >> 20));
        if (runs(Service.REPLICATION)) {
            shared.put(
                    "layout",
                    (layout.moves().isAutomatic() ? LayoutOptions.Mode.AUTO : LayoutOptions.Mode.MANUAL).toString());
            shared.put("rebalance-after", layout.moves().afterNanos() / 1_000_000 + "ms");
            redis.ifPresent(port -> port.addSharedTo(shared));
            shared.put("sloppy", Boolean.toString(requests.isSloppy()));
            shared.put("max-value-bytes", Integer.toString(requests.maxValueBytes()));
            shared.put(
                    "default-deadline-ms",
                    Long.toString(requests.defaultDeadline().toMillis()));
            shared.put("max-deadline-ms", Long.toString(requests.maxDeadline().toMillis()));
        }
        return new ProcessInfo(version == null ? "" : version, Feature.CURRENT_FORMAT, current.over(shared));
    }

    int eventLoops() {
        return Math.max(1, cores / 2);
    }

    /** The settings of the storage layer. */
    StorageSettings storageSettings() {
        StorageSettings usual = StorageSettings.defaults(storage.durability(), cores);
        KeyLimits limits = usual.replicas()
                .keyLimits()
                .withSiblings(storage.maxSiblings())
                .withLeafBytes(maxKeyBytes())
                .withValueBytes(requests.maxValueBytes(), Math.max(requests.maxValueBytes(), memory.elementBytes()));
        return usual.with(new StorageSettings.Threads(usual.threads().shards(), memory.readers(cores)))
                .withUncommittedBytes(memory.uncommittedBytes())
                .with(usual.replicas()
                        .withKeyLimits(limits)
                        .with(storage.retention())
                        .withLogBudget(storage.catchUpWrites())
                        .withSummaryBytes(memory.rowSummaryBytes())
                        .withHotRowBytes(memory.hotRowBytes())
                        .withLatchBudget(Math.max(ReplicaSettings.LATCH_BUDGET, memory.latches())))
                .with(usual.shards()
                        .withQueueBytes(
                                memory.shardQueueBytes() / usual.threads().shards()));
    }

    /** The settings of the cluster layer. */
    ClusterSettings cluster() {
        ClusterSettings defaults = ClusterSettings.defaults(name, addresses(), seeds(), joining.expect());
        return defaults.with(defaults.own().with(layout.role()).in(layout.region()))
                .with(defaults.forming()
                        .withLayout(layout.partitions(), layout.replicas())
                        .with(layout.regions())
                        .with(layout.rules())
                        .withDiscovered(texts(joining.discovery().discovered()))
                        .withJoinOnly(joining.isJoinOnly()));
    }

    List<String> seeds() {
        return texts(joining.discovery().distinct());
    }

    private static List<String> texts(List<Seed> seeds) {
        return seeds.stream().map(Seed::toString).toList();
    }

    private Addresses addresses() {
        String here = advertise.toString();
        return new Addresses(
                runs(Service.STORAGE) ? Optional.of(here) : remote.storage().map(HostPort::toString),
                runs(Service.GOSSIP) ? Optional.of(here) : remote.gossip().map(HostPort::toString),
                Optional.of(here),
                runs(Service.REPLICATION) ? Optional.of(here) : Optional.empty());
    }

    /** The settings of the replication layer. */
    ReplicationSettings replication() {
        ReplicationSettings defaults = ReplicationSettings.DEFAULTS;
        return defaults.with(scrub)
                .with(layout.moves())
                .with(defaults.requests()
                        .withMaxBytes(memory.requestBytes(), memory.scanBytes())
                        .withWatchBytes(memory.watchBytes()))
                .with(defaults.calls().withMaxBytes(memory.replicaCallBytes()));
    }

    MemoryQuotas memoryQuotas() {
        return new MemoryQuotas(
                memory.limit(), memory.heap(), memory.blockCache(), memory.memtables(), memory.network());
    }

    boolean runs(Service service) {
        return services.contains(service);
    }

    /** The bytes that a key may hold: a value of the largest size, and others beside it. */
    int maxKeyBytes() {
        return Math.max(MIN_KEY_BYTES, requests.maxValueBytes() + BESIDE_LARGEST_VALUE);
    }

    /**
     * How the node finds its cluster, or forms one.
     *
     * @param expect how many nodes must meet to form a cluster
     * @param isJoinOnly whether it leaves that to other nodes
     */
    record Joining(DiscoverySettings discovery, int expect, boolean isJoinOnly) {}

    /**
     * @param level of the commands in the available databases
     * @param redelivering the numbers of the databases in which the elements of unconfirmed pops return
     */
    record RedisChoice(
            HostPort listen,
            Consistency level,
            boolean runsScripts,
            Set<Integer> redelivering,
            boolean isClusterMode,
            OptionalInt strictDatabase,
            DeclaredCaches caches,
            LocalSentinel.Options sentinel,
            Optional<ShardOptions.ShardAddresses> shards) {

        /** Where the Redis ports listen, by their options. */
        SortedMap<String, HostPort> addresses() {
            SortedMap<String, HostPort> all = new TreeMap<>();
            all.put("--redis", listen);
            shards.ifPresent(second -> all.put("--redis-shards", second.listen()));
            return all;
        }

        private void addSharedTo(Map<String, String> shared) {
            strictDatabase.ifPresent(number -> shared.put("redis-strict-database", KeyspaceSettings.shown(number)));
            shared.put("redis-cluster", Boolean.toString(isClusterMode));
            if (!caches.equals(DeclaredCaches.NONE)) {
                shared.put("redis-maxmemory", caches.sizes().toString());
                shared.put("redis-maxmemory-policy", caches.policies().toString());
            }
        }
    }

    /** Addresses of layers of this node that run in other processes. */
    record Remote(Optional<HostPort> storage, Optional<HostPort> gossip, Optional<HostPort> cluster) {}

    /**
     * The node's part of the data, and when partitions move.
     *
     * @param partitions how many partitions a new cluster has
     * @param replicas how many replicas each partition of a new cluster is to have
     * @param role the zone and capacity of the node
     * @param region that of the node; empty for none
     * @param regions the replicas in each region of a new cluster, if they are given
     * @param rules how the databases of a new cluster are to be partitioned
     */
    record LayoutChoice(
            int partitions,
            int replicas,
            MemberRole role,
            String region,
            RegionReplicas regions,
            RuleChoice rules,
            ReplicationSettings.Moves moves) {}

    /**
     * How the storage works.
     *
     * @param acceptsCopy whether the data folder, if it is a copy, is known to be the newest there is
     * @param maxSiblings how many concurrent values a key may have
     */
    record StorageChoice(
            EngineProvider engine,
            StorageSettings.Durability durability,
            EngineSettings.Compression compression,
            boolean acceptsCopy,
            int maxSiblings,
            Retention retention,
            long catchUpWrites) {}

    /**
     * Limits of requests: of the value, and of the time a request gets when its client names none, and at most.
     *
     * @param isSloppy whether writes are sloppy that do not say whether they are
     */
    record RequestLimits(int maxValueBytes, Duration defaultDeadline, Duration maxDeadline, boolean isSloppy) {}
}
