package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.ShardReplies;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.script.ScriptMemory;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.shard.ShardClient;
import io.dotkv.redis.tracking.TrackingTable;
import io.dotkv.redis.transaction.TransactionCommands;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.server.limits.OwnMemory;
import io.dotkv.storage.api.DatabaseSize;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code INFO}: the fields of Redis that have a true value here. All figures but the keyspace are those of this node.
 */
final class InfoCommand implements Handler.Local {

    private static final int OF_HEAP = -1;
    private static final Set<String> ALL = Set.of("all", "everything");
    private static final Set<String> ON_REQUEST = Set.of("commandstats", "latencystats");

    private final RedisPort port;
    private final NodeFacts node;
    private final ClusterModeCommand cluster;
    private final InfoCounters counters;
    private final TrackingTable tracking;
    private final List<ConfigParameter> parameters;
    private final KeyspaceEstimate keyspace;

    /** By the number of a cache, or under {@link #OF_HEAP}. */
    private final Map<Integer, Long> peakBytes = new ConcurrentHashMap<>();

    private final long startedNanos = System.nanoTime();
    private final String runId = String.format(Locale.ROOT, "%040x", new BigInteger(160, new SecureRandom()));

    /** Read once, since the system has to be asked. */
    private final long systemBytes = OwnMemory.total();

    private enum Waiting {
        BLOCKED,
        SUBSCRIBED,
        WATCHING
    }

    InfoCommand(
            RedisPort port,
            ClusterModeCommand cluster,
            InfoCounters counters,
            TrackingTable tracking,
            List<ConfigParameter> parameters) {
        this.cluster = cluster;
        this.node = cluster.node();
        this.counters = counters;
        this.tracking = tracking;
        this.parameters = parameters;
        this.keyspace = new KeyspaceEstimate(node.keys().sizes(), System::nanoTime);
        this.port = port;
    }

    @Override
    public CompletionStage<Reply> run(Session session, Request request) {
        Set<String> asked =
                request.words().stream().skip(1).map(Argument::option).collect(Collectors.toSet());
        Predicate<String> isAsked = name -> asked.contains(name)
                || !Collections.disjoint(asked, ALL)
                || ((asked.isEmpty() || asked.contains("default")) && !ON_REQUEST.contains(name));
        CompletionStage<List<DatabaseSize>> sizes = isAsked.test("keyspace")
                ? keyspace.get(session.scheduler())
                : CompletableFuture.completedFuture(List.of());
        return port.survey(client -> waitingOf(client.session()))
                .thenApply(ofClients -> ofClients.stream().flatMap(Set::stream).toList())
                .thenCombineAsync(
                        sizes,
                        (waiting, known) -> Reply.text(sections(session, waiting, known).entrySet().stream()
                                .filter(section -> isAsked.test(Ascii.toLowerCase(section.getKey())))
                                .map(section -> Stream.concat(
                                                Stream.of("# " + section.getKey()), section.getValue().get().stream())
                                        .collect(Collectors.joining("\r\n", "", "\r\n")))
                                .collect(Collectors.joining("\r\n"))),
                        session.scheduler()::execute);
    }

    private static Optional<Set<Waiting>> waitingOf(Session session) {
        Set<Waiting> all = EnumSet.noneOf(Waiting.class);
        if (session.isBlocked()) {
            all.add(Waiting.BLOCKED);
        } else if (session.isSubscribed()) {
            all.add(Waiting.SUBSCRIBED);
        }
        if (TransactionCommands.watchedKeys(session) > 0) {
            all.add(Waiting.WATCHING);
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(all);
    }

    private Map<String, Supplier<List<String>>> sections(
            Session session, List<Waiting> waiting, List<DatabaseSize> sizes) {
        Map<String, Supplier<List<String>>> sections = new LinkedHashMap<>();
        sections.put("Server", () -> server(session));
        sections.put("TLS", this::tls);
        sections.put("Clients", () -> clients(waiting, session.databases().arrivals()));
        sections.put("Memory", () -> memory(session));
        sections.put("Persistence", new DiskCommands(node.disk(), node.isServing())::persistence);
        sections.put("Stats", () -> counters.stats(tracking.size()));
        sections.put("Replication", () -> replication(session));
        sections.put("CPU", ProcessFigures::cpu);
        sections.put("Modules", List::of);
        sections.put("Commandstats", counters::commandStats);
        sections.put("Errorstats", counters::errorStats);
        sections.put("Latencystats", counters::latencyStats);
        sections.put(
                "Cluster",
                () -> session.share() instanceof ShardClient
                        ? List.of("cluster_enabled:1", "dotkv_shard_port:1")
                        : List.of("cluster_enabled:" + (node.isClusterMode() ? 1 : 0)));
        sections.put("Keyspace", () -> keyspace(session, sizes));
        return sections;
    }

    private List<String> clients(List<Waiting> waiting, Databases.Arrivals lines) {
        return List.of(
                "connected_clients:" + port.statistics().connections(),
                "maxclients:" + node.maxConnections(),
                "blocked_clients:" + Collections.frequency(waiting, Waiting.BLOCKED),
                "total_blocking_keys:" + lines.awaitedKeys(false),
                "total_blocking_keys_on_nokey:" + lines.awaitedKeys(true),
                "tracking_clients:" + tracking.size().clients(),
                "pubsub_clients:" + Collections.frequency(waiting, Waiting.SUBSCRIBED),
                "watching_clients:" + Collections.frequency(waiting, Waiting.WATCHING),
                "paused_reason:none",
                "paused_actions:none",
                "paused_timeout_milliseconds:0");
    }

    private List<String> tls() {
        Optional<NodeFacts.Certificate> own = node.parts().certificate().get();
        return List.of(
                "tls_server_cert_serial:"
                        + own.map(NodeFacts.Certificate::serial).orElse("none"),
                "tls_server_cert_expires_in_seconds:"
                        + own.map(it -> Math.max(
                                        0,
                                        Duration.between(Instant.now(), it.expiresAt())
                                                .toSeconds()))
                                .orElse(0L));
    }

    /** An unknown lag is -1. */
    private List<String> replication(Session session) {
        List<String> lines = new ArrayList<>(role(session));
        lines.addAll(List.of(
                "connected_slaves:0",
                "master_failover_state:no-failover",
                "master_replid:" + runId,
                "master_repl_offset:" + (node.isClusterFor(session) ? ShardReplies.OFFSET : 0),
                "repl_backlog_active:0",
                "dotkv_home:" + node.peers().home().get().map(NodeId::name).orElse("")));
        List<RegionLag> lags = node.lags().get();
        for (int index = 0; index < lags.size(); index++) {
            RegionLag lag = lags.get(index);
            long millis =
                    lag.lagNanos().isPresent() ? Math.ceilDiv(lag.lagNanos().getAsLong(), 1_000_000) : -1;
            lines.add("region_link" + index + ":from=" + lag.from() + ",to=" + lag.to() + ",state="
                    + (lag.isUp() ? "up" : "down") + ",lag_ms=" + millis);
        }
        return lines;
    }

    private List<String> role(Session session) {
        Optional<HostPort> primary =
                session.connection() instanceof ClientConnection client ? cluster.primaryFor(client) : Optional.empty();
        return primary.map(address -> List.of(
                        "role:slave",
                        "master_host:" + address.host(),
                        "master_port:" + address.port(),
                        "master_link_status:up"))
                .orElse(List.of("role:master"));
    }

    /** StackExchange.Redis uses a connection as that to a sentinel only if the mode says so. */
    private List<String> server(Session session) {
        String mode = session.connection() instanceof ClientConnection client
                        && client.profile().isOfSentinel()
                ? "sentinel"
                : node.mode(session);
        Duration uptime = Duration.ofNanos(System.nanoTime() - startedNanos);
        return List.of(
                "redis_version:" + NodeFacts.REDIS_VERSION,
                "server_name:dotkv",
                "dotkv_version:" + node.version(),
                "dotkv_node:" + node.name(),
                "dotkv_cluster:" + node.peers().clusterId().get(),
                "redis_mode:" + mode,
                "server_mode:" + mode,
                "os:" + ProcessFigures.operatingSystem(),
                "arch_bits:64",
                "process_id:" + ProcessHandle.current().pid(),
                "run_id:" + runId,
                "tcp_port:"
                        + (session.share() instanceof ShardClient shard
                                ? shard.own().port()
                                : node.port().getAsInt()),
                "server_time_usec:" + ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
                "uptime_in_seconds:" + uptime.toSeconds(),
                "uptime_in_days:" + uptime.toDays(),
                "config_file:",
                "availability_zone:" + node.zone());
    }

    /** Clients compare {@code used_memory} with {@code maxmemory}, so for a cache both are of that database. */
    private List<String> memory(Session session) {
        long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        int database = session.database();
        boolean isCache = parameters.stream()
                .anyMatch(each ->
                        each.name().equals("maxmemory") && !each.value(session).equals("0"));
        // Redis never shows 0, so monitors divide by this figure.
        long used = isCache ? Math.max(1, node.keys().cacheBytes().applyAsLong(database)) : heap;
        long peak = peakBytes.merge(isCache ? database : OF_HEAP, used, Math::max);
        ScriptMemory scripts = node.parts().scripts().get();
        List<String> lines = new ArrayList<>(bytes("used_memory", used));
        ProcessFigures.residentBytes().ifPresent(resident -> lines.addAll(bytes("used_memory_rss", resident)));
        lines.addAll(bytes("used_memory_peak", peak));
        lines.add(String.format(Locale.ROOT, "used_memory_peak_perc:%.2f%%", 100.0 * used / peak));
        lines.add("used_memory_overhead:" + (isCache ? 0 : used));
        lines.add("used_memory_dataset:" + (isCache ? used : 0));
        lines.add("used_memory_dataset_perc:" + (isCache ? "100.00%" : "0.00%"));
        lines.add("dotkv_heap_bytes:" + heap);
        // The collector compacts the heap, and keys are not kept in it.
        Collections.addAll(
                lines,
                "mem_fragmentation_ratio:1.00",
                "mem_fragmentation_bytes:0",
                "mem_allocator:jvm",
                "active_defrag_running:0",
                "lazyfree_pending_objects:0");
        lines.addAll(bytes("total_system_memory", systemBytes));
        lines.addAll(bytes("used_memory_lua", scripts.interpreterBytes()));
        lines.addAll(bytes("used_memory_vm_total", scripts.interpreterBytes()));
        lines.add("number_of_cached_scripts:" + scripts.cachedScripts());
        for (ConfigParameter each : parameters) {
            if (each.name().equals("maxmemory")) {
                lines.addAll(bytes("maxmemory", Long.parseLong(each.value(session))));
            } else if (each.name().equals("maxmemory-policy")) {
                lines.add("maxmemory_policy:" + each.value(session));
            }
        }
        return lines;
    }

    private static List<String> bytes(String name, long bytes) {
        return List.of(
                name + ":" + bytes, String.format(Locale.ROOT, "%s_human:%.2fM", name, bytes / (double) (1 << 20)));
    }

    /** The strict keys hide the available database of their number. A user sees only what it could count itself. */
    private static List<String> keyspace(Session session, List<DatabaseSize> sizes) {
        int strict = session.databases().strictNumber();
        Principal user = session.context().caller();
        SlotSet slots = session.share().covered();
        SortedMap<Integer, String> lines = new TreeMap<>();
        for (DatabaseSize size : sizes) {
            boolean isStrict = size.database() == DatabaseSize.STRICT;
            int number = isStrict ? strict : size.database();
            long keys = slots.shareOf(size.keys());
            if (number >= 0
                    && (keys > 0 || slots.isAll())
                    && isStrict == (number == strict)
                    && (user.has(Access.Role.OPERATE.anywhere())
                            || user.has(Access.Role.READ.on(isStrict ? 0 : number, Bytes.EMPTY)))) {
                lines.put(
                        number,
                        "db" + number + ":keys=" + keys + ",expires=" + Math.min(keys, slots.shareOf(size.expiring()))
                                + ",avg_ttl=" + size.averageTtlMillis());
            }
        }
        return List.copyOf(lines.values());
    }
}
