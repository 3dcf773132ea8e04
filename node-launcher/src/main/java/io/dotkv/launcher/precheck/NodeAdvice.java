package io.dotkv.launcher.precheck;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.math.IntMath;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.launcher.precheck.RedisUsage.DatabaseUse;
import io.dotkv.redis.monitor.SlowCommands;
import io.dotkv.redis.pubsub.EventLetters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Derives the options and settings with which nodes stand in for a Redis. It notes what has no counterpart. */
final class NodeAdvice {

    static final String SIZE = "maxmemory";
    static final String POLICY = "maxmemory-policy";
    static final String EVENTS = "notify-keyspace-events";
    static final String CLUSTER = "cluster-enabled";
    static final String SOCKET = "unixsocket";

    /** These two are no parameters of Redis: whether clients log in, and the name of the master at its Sentinels. */
    static final String LOGIN = "login";

    static final String MASTER = "master";

    /** The parameters that {@code CONFIG SET} changes at a node as in Redis, with the defaults of Redis. */
    private static final Map<String, String> SETTABLE = ImmutableSortedMap.of(
            "busy-reply-threshold", "5000",
            "latency-monitor-threshold", "0",
            "slowlog-log-slower-than", "10000",
            "slowlog-max-len", "128",
            "tracking-table-max-keys", "1000000");

    /** All parameters of Redis that matter, with their defaults. */
    static final Map<String, String> PARAMETERS = ImmutableSortedMap.<String, String>naturalOrder()
            .putAll(SETTABLE)
            .putAll(Map.of(SIZE, "0", POLICY, "noeviction", EVENTS, "", CLUSTER, "no", SOCKET, "", "tls-port", "0"))
            .buildOrThrow();

    private static final int MIB = 1 << 20;

    private final RedisUsage usage;
    private final SortedSet<Integer> databases;
    private final List<String> options = new ArrayList<>();

    /** Call it once for a usage, since it adds to the findings. */
    NodeAdvice(RedisUsage usage) {
        this.usage = usage;
        this.databases = new TreeSet<>(usage.databasesInUse().headSet(DatabaseCodec.COUNT));
        adviseOnDatabases();
        adviseOnCache();
        adviseOnEvents();
        adviseOnClients();
        if (usage.longestValue() > MIB) {
            options.add("--max-value-bytes " + IntMath.ceilingPowerOfTwo((int) usage.longestValue()));
        }
    }

    /** Each is a line of a file of options, and can also be typed at a shell. */
    List<String> options() {
        return options;
    }

    /** Commands for each node, after each of its starts. */
    List<String> settings() {
        return SETTABLE.keySet().stream()
                .filter(this::isChanged)
                .map(name -> "CONFIG SET " + name + " " + settingOf(name))
                .toList();
    }

    private long settingOf(String name) {
        long value = Long.parseLong(valueOf(name));
        return name.equals("slowlog-max-len") ? Math.min(value, SlowCommands.MAX_ENTRIES) : value;
    }

    private String valueOf(String name) {
        return usage.parameters.getOrDefault(name, PARAMETERS.getOrDefault(name, ""));
    }

    private boolean isChanged(String name) {
        return !valueOf(name).equals(PARAMETERS.getOrDefault(name, ""));
    }

    private void adviseOnDatabases() {
        usage.databasesInUse()
                .tailSet(DatabaseCodec.COUNT)
                .forEach(number -> usage.obstacles.add(
                        Topic.DATABASE, "database " + number + " is in use, and DotKV has only 0 to 15."));
        if (databases.contains(1)) {
            options.add("--redis-strict-database "
                    + IntStream.range(2, DatabaseCodec.COUNT)
                            .filter(number -> !databases.contains(number))
                            .boxed()
                            .max(Integer::compare)
                            .map(String::valueOf)
                            .orElse("none"));
        }
    }

    /** Redis evicts only with both a policy and a size. It has one size, and DotKV has one for each database. */
    private void adviseOnCache() {
        if (!isChanged(POLICY) || !isChanged(SIZE)) {
            return;
        }
        String policy = EvictionPolicy.named(valueOf(POLICY)).isPresent()
                ? valueOf(POLICY)
                : valueOf(POLICY).replaceFirst("-.*", "-lru");
        if (!policy.equals(valueOf(POLICY))) {
            usage.notes.add(
                    Topic.SETTING,
                    "DotKV lacks the policy " + valueOf(POLICY) + ", so the options have " + policy + ".");
        }
        SortedSet<Integer> caches = databases.isEmpty() ? new TreeSet<>(List.of(0)) : databases;
        options.add("--redis-maxmemory-policy " + forEach(caches, _ -> policy));
        options.add("--redis-maxmemory " + forEach(caches, number -> shareOf(number, caches)));
        if (caches.size() > 1) {
            usage.notes.add(
                    Topic.SETTING,
                    "each database is a cache of its own in DotKV. The options divide half of maxmemory evenly, and half"
                            + " by the present sizes. Leave out a database that must lose nothing.");
        }
    }

    private static String forEach(SortedSet<Integer> caches, IntFunction<String> value) {
        return caches.stream().map(number -> number + "=" + value.apply(number)).collect(Collectors.joining(","));
    }

    private String shareOf(int number, SortedSet<Integer> caches) {
        SortedMap<Integer, DatabaseUse> used = usage.databases();
        DatabaseUse none = new DatabaseUse(0, 0);
        double all = caches.stream()
                .mapToDouble(each -> 1.0 + used.getOrDefault(each, none).bytes())
                .sum();
        double share =
                (1.0 / caches.size() + (1.0 + used.getOrDefault(number, none).bytes()) / all) / 2;
        return Math.max(1, Math.round(share * Long.parseLong(valueOf(SIZE)) / MIB)) + "mb";
    }

    private void adviseOnEvents() {
        String letters = valueOf(EVENTS);
        if (!letters.contains("K") && !letters.contains("E")) {
            return;
        }
        String offered = letters.chars()
                .mapToObj(Character::toString)
                .filter(NodeAdvice::isOffered)
                .collect(Collectors.joining());
        options.add("--redis-keyspace-events " + (offered.contains("$") ? "'" + offered + "'" : offered));
        if (!offered.equals(letters)) {
            usage.obstacles.add(
                    Topic.SETTING,
                    EVENTS + " has the classes " + letters + ", of which DotKV sends only " + offered + ".");
        }
    }

    private static boolean isOffered(String letter) {
        try {
            var _ = EventLetters.canonical(letter);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void adviseOnClients() {
        if (isChanged(CLUSTER)) {
            options.add("--redis-cluster");
        }
        if (isChanged(MASTER) && !valueOf(MASTER).equals("mymaster")) {
            options.add("--redis-sentinel-names " + valueOf(MASTER));
        }
        if (isChanged(LOGIN) || isChanged("tls-port")) {
            usage.notes.add(
                    Topic.SETTING,
                    "clients log in or use TLS. For either, the nodes need --certs, and each client then needs TLS and a"
                            + " token or a certificate.");
        }
        if (isChanged(SOCKET)) {
            usage.notes.add(Topic.SETTING, "DotKV has no Unix socket, so clients that use it must change to TCP.");
        }
    }
}
