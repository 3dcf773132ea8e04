package io.dotkv.launcher.precheck;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.redis.monitor.SlowCommands;
import io.dotkv.redis.pubsub.EventLetters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Derives the options and settings with which nodes stand in for a Redis. It notes what has no counterpart. */
final class NodeAdvice {

    static final String SIZE = "maxmemory";
    static final String POLICY = "maxmemory-policy";
    static final String EVENTS = "notify-keyspace-events";
    static final String CLUSTER = "cluster-enabled";
    static final String SOCKET = "unixsocket";
    static final String CLIENTS = "maxclients";
    static final String DATABASES = "databases";

    /** This is no parameter of Redis: whether clients log in. */
    static final String LOGIN = "login";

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
            .putAll(Map.of(CLIENTS, "10000", DATABASES, "16"))
            .buildOrThrow();

    /** The connections that a node takes with the default memory, and with any. */
    private static final int USUAL_CONNECTIONS = 10_240;

    private static final int MOST_CONNECTIONS = 20_000;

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
        adviseOnRules();
    }

    /** One for each database in use. */
    List<RuleAdvice> rules() {
        return databases.stream().map(number -> RuleAdvice.of(number, usage)).toList();
    }

    /** The rule by slot is the default of a node with a Redis port. */
    private void adviseOnRules() {
        String others = rules().stream()
                .filter(advice -> advice.rule() != PartitionRule.SLOT)
                .map(RuleAdvice::assignment)
                .collect(Collectors.joining(","));
        if (!others.isEmpty()) {
            options.add("--partition-by " + others);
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
        if (!usage.hasSource && Long.parseLong(valueOf(DATABASES)) > DatabaseCodec.COUNT) {
            usage.notes.add(
                    Topic.DATABASE,
                    "Redis has " + valueOf(DATABASES)
                            + " databases, and DotKV has only 0 to 15. The server or its RDB file tells which are in use.");
        }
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

    /** Without a size, Redis evicts nothing, whatever its policy is. */
    private void adviseOnCache() {
        if (isChanged(SIZE)) {
            SortedSet<Integer> caches = databases.isEmpty() ? new TreeSet<>(List.of(0)) : databases;
            options.addAll(new CacheAdvice(usage, caches, Long.parseLong(valueOf(SIZE))).options(valueOf(POLICY)));
        }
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
        options.add("--redis-keyspace-events " + quoted(offered));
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
        adviseOnSentinels();
        long clients = Long.parseLong(valueOf(CLIENTS));
        if (clients > USUAL_CONNECTIONS) {
            usage.notes.add(
                    Topic.SETTING,
                    "maxclients is " + DisplayText.number(clients) + ". A default node takes "
                            + DisplayText.number(USUAL_CONNECTIONS)
                            + " connections, and one with --memory-mib 2048 takes "
                            + DisplayText.number(MOST_CONNECTIONS)
                            + " if its ulimit -n allows that. Spread more clients over the nodes.");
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

    private void adviseOnSentinels() {
        if (!Set.of("mymaster").containsAll(usage.masters)) {
            options.add("--redis-sentinel-names " + quoted(String.join(",", usage.masters)));
        }
        if (usage.masters.size() > 1) {
            usage.notes.add(
                    Topic.SETTING,
                    "the Sentinels know several masters. In one DotKV, all these names lead to the same keys.");
        }
    }

    private static String quoted(String word) {
        return word.matches("[\\w.,:-]*") ? word : "'" + word + "'";
    }
}
