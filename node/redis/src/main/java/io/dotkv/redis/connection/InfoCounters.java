package io.dotkv.redis.connection;

import io.dotkv.redis.monitor.CommandStatistics;
import io.dotkv.redis.port.PortStatistics;
import io.dotkv.redis.pubsub.SubscriptionCounts;
import io.dotkv.redis.tracking.TrackingTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The sections of {@code INFO} that {@code CONFIG RESETSTAT} resets. The metrics of the node share some of the
 * counters, so those go on, and their values at the reset are subtracted. Any thread.
 */
final class InfoCounters {

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Counts of what a node never does. Monitors expect them. */
    private static final List<String> NEVER = List.of(
            "sync_full",
            "sync_partial_ok",
            "sync_partial_err",
            "total_forks",
            "latest_fork_usec",
            "migrate_cached_sockets");

    private final PortStatistics port;
    private final NodeFacts node;
    private final CommandStatistics commands;
    private Map<String, Long> atReset = Map.of();
    private final Rate operations;
    private final Rate input;
    private final Rate output;

    /** The mean growth of a total since the mean was last computed, which needs no timer. */
    private static final class Rate {
        private final LongSupplier total;
        private long ratedNanos = System.nanoTime();
        private long ratedTotal;
        private double perSecond;

        Rate(LongSupplier total) {
            this.total = total;
        }

        double perSecond() {
            long passedNanos = System.nanoTime() - ratedNanos;
            if (passedNanos >= SECOND_NANOS) {
                long now = total.getAsLong();
                perSecond = (double) (now - ratedTotal) * SECOND_NANOS / passedNanos;
                ratedTotal = now;
                ratedNanos += passedNanos;
            }
            return perSecond;
        }
    }

    InfoCounters(PortStatistics port, NodeFacts node, CommandStatistics commands) {
        this.port = port;
        this.node = node;
        this.commands = commands;
        this.operations = new Rate(() -> sum(port.commands()));
        this.input = new Rate(port.inputBytes()::sum);
        this.output = new Rate(port.outputBytes()::sum);
    }

    synchronized void reset() {
        commands.reset();
        atReset = totals();
    }

    private Map<String, Long> totals() {
        Map<String, Long> totals = new LinkedHashMap<>();
        totals.put("total_connections_received", port.connectionsReceived());
        totals.put("total_commands_processed", sum(port.commands()));
        totals.put("total_error_replies", sum(port.errors()));
        totals.put("total_net_input_bytes", port.inputBytes().sum());
        totals.put("total_net_output_bytes", port.outputBytes().sum());
        totals.put("expired_keys", node.keys().expired().getAsLong());
        totals.put("evicted_keys", node.keys().evicted().getAsLong());
        totals.put("rejected_connections", node.parts().rejectedConnections().getAsLong());
        totals.put("client_query_buffer_limit_disconnections", cuts(PortStatistics.Cut.NO_ROOM));
        totals.put("client_output_buffer_limit_disconnections", cuts(PortStatistics.Cut.SLOW_CLIENT));
        return totals;
    }

    private long cuts(PortStatistics.Cut why) {
        return Objects.requireNonNull(port.cuts().get(why)).sum();
    }

    private static long sum(Map<String, LongAdder> counts) {
        return counts.values().stream().mapToLong(LongAdder::sum).sum();
    }

    synchronized List<String> stats(TrackingTable.Size tracked) {
        SubscriptionCounts subscribed = node.parts().subscriptions().get();
        List<String> lines = new ArrayList<>();
        totals().forEach((name, total) -> lines.add(name + ":" + Math.max(0, total - atReset.getOrDefault(name, 0L))));
        Collections.addAll(
                lines,
                "instantaneous_ops_per_sec:" + Math.round(operations.perSecond()),
                String.format(Locale.ROOT, "instantaneous_input_kbps:%.2f", input.perSecond() / 1_024),
                String.format(Locale.ROOT, "instantaneous_output_kbps:%.2f", output.perSecond() / 1_024),
                "keyspace_hits:" + commands.hits(),
                "keyspace_misses:" + commands.misses(),
                "pubsub_channels:" + subscribed.channels(),
                "pubsub_patterns:" + subscribed.patterns(),
                "pubsubshard_channels:" + subscribed.shardChannels(),
                "acl_access_denied_auth:"
                        + commands.errors()
                                .getOrDefault("WRONGPASS", new LongAdder())
                                .sum(),
                "tracking_total_keys:" + tracked.keys(),
                "tracking_total_items:" + tracked.items(),
                "tracking_total_prefixes:" + tracked.prefixes());
        NEVER.forEach(name -> lines.add(name + ":0"));
        return lines;
    }

    List<String> commandStats() {
        return commands.calls().stream()
                .map(calls -> String.format(
                        Locale.ROOT,
                        "cmdstat_%s:calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                        calls.name(),
                        calls.count(),
                        calls.micros(),
                        (double) calls.micros() / Math.max(1, calls.count()),
                        calls.rejected(),
                        calls.failed()))
                .toList();
    }

    List<String> errorStats() {
        return commands.errors().entrySet().stream()
                .map(code -> "errorstat_" + code.getKey() + ":count="
                        + code.getValue().sum())
                .toList();
    }

    List<String> latencyStats() {
        return commands.calls().stream()
                .filter(calls -> calls.count() > 0)
                .map(calls -> "latency_percentiles_usec_" + calls.name() + ":p50=" + percentile(calls, 0.5) + ",p99="
                        + percentile(calls, 0.99) + ",p99.9=" + percentile(calls, 0.999))
                .toList();
    }

    private static String percentile(CommandStatistics.Calls calls, double share) {
        return calls.upToMicros().entrySet().stream()
                        .filter(bucket -> bucket.getValue() >= share * calls.count())
                        .findFirst()
                        .orElseThrow()
                        .getKey()
                + ".000";
    }
}
