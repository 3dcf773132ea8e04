package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.port.PortStatistics;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.Session;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/** {@code INFO}: the fields of Redis that have a true value here. All figures are those of this node. */
final class InfoCommand implements Handler.Local {

    private static final Set<String> ALL = Set.of("all", "default", "everything");

    private final RedisPort port;
    private final NodeFacts node;
    private final long startedNanos = System.nanoTime();
    private final String runId = String.format(Locale.ROOT, "%040x", new BigInteger(160, new SecureRandom()));

    private enum Waiting {
        BLOCKED,
        SUBSCRIBED
    }

    InfoCommand(RedisPort port, NodeFacts node) {
        this.port = port;
        this.node = node;
    }

    @Override
    public CompletionStage<Reply> run(Session session, Request request) {
        Set<String> asked =
                request.words().stream().skip(1).map(Argument::option).collect(Collectors.toSet());
        boolean isAll = asked.isEmpty() || !Collections.disjoint(asked, ALL);
        return port.survey(client -> waitingOf(client.session()))
                .thenApply(waiting -> Reply.text(sections(waiting).entrySet().stream()
                        .filter(section -> isAll || asked.contains(Ascii.toLowerCase(section.getKey())))
                        .map(section ->
                                "# " + section.getKey() + "\r\n" + String.join("\r\n", section.getValue()) + "\r\n")
                        .collect(Collectors.joining("\r\n"))));
    }

    private static Optional<Waiting> waitingOf(Session session) {
        return session.isBlocked()
                ? Optional.of(Waiting.BLOCKED)
                : session.isSubscribed() ? Optional.of(Waiting.SUBSCRIBED) : Optional.empty();
    }

    private Map<String, List<String>> sections(List<Waiting> waiting) {
        Map<String, List<String>> sections = new LinkedHashMap<>();
        sections.put("Server", server());
        sections.put(
                "Clients",
                List.of(
                        "connected_clients:" + port.statistics().connections(),
                        "maxclients:" + node.maxConnections(),
                        "blocked_clients:" + Collections.frequency(waiting, Waiting.BLOCKED),
                        "pubsub_clients:" + Collections.frequency(waiting, Waiting.SUBSCRIBED)));
        sections.put("Memory", memory());
        sections.put("Persistence", List.of("loading:" + (node.isServing().getAsBoolean() ? 0 : 1)));
        sections.put("Stats", stats());
        sections.put("Replication", List.of("role:master", "connected_slaves:0"));
        sections.put("Cluster", List.of("cluster_enabled:0"));
        return sections;
    }

    private List<String> server() {
        Duration uptime = Duration.ofNanos(System.nanoTime() - startedNanos);
        return List.of(
                "redis_version:" + NodeFacts.REDIS_VERSION,
                "server_name:dotkv",
                "dotkv_version:" + node.version(),
                "dotkv_node:" + node.name(),
                "redis_mode:standalone",
                "arch_bits:64",
                "process_id:" + ProcessHandle.current().pid(),
                "run_id:" + runId,
                "tcp_port:" + node.port().getAsInt(),
                "uptime_in_seconds:" + uptime.toSeconds(),
                "uptime_in_days:" + uptime.toDays());
    }

    /** That of the heap. */
    private static List<String> memory() {
        long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        return List.of(
                "used_memory:" + used,
                String.format(Locale.ROOT, "used_memory_human:%.2fM", used / (double) (1 << 20)),
                "maxmemory:0",
                "maxmemory_policy:noeviction");
    }

    private List<String> stats() {
        PortStatistics counted = port.statistics();
        return List.of(
                "total_connections_received:" + counted.connectionsReceived(),
                "total_commands_processed:" + sum(counted.commands()),
                "total_error_replies:" + sum(counted.errors()),
                "evicted_keys:0");
    }

    private static long sum(Map<String, LongAdder> counts) {
        return counts.values().stream().mapToLong(LongAdder::sum).sum();
    }
}
