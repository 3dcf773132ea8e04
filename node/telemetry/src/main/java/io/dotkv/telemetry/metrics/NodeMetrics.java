package io.dotkv.telemetry.metrics;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterStatistics;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.gossip.api.GossipStatistics;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.proto.security.v1.Protection;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.ReplicationStatus.GroupStatus;
import io.dotkv.replication.api.ReplicationStatus.StreamStatus;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.EventLoops;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageStatistics;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.telemetry.activity.HealthSurvey;
import io.dotkv.telemetry.activity.HomeSurvey;
import io.dotkv.telemetry.live.LogQueue;
import io.dotkv.telemetry.otlp.OtelVariables;
import io.grpc.ServerStreamTracer;
import io.netty.handler.ssl.SslContext;
import io.opentelemetry.api.metrics.MeterProvider;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Connects the layers of a process to its metrics. Without an exporter it adds nothing to the path of a request. */
public final class NodeMetrics implements AutoCloseable {
    private final @Nullable MetricsExporters exporters;
    private final Metrics metrics;

    private volatile Map<Integer, String> names = Map.of();
    private volatile Supplier<String> clusterId = () -> "";

    /**
     * Starts the exporters.
     *
     * @param tls with it, the port for Prometheus serves HTTPS; it is asked for each connection
     * @throws IOException when that port cannot be opened
     */
    public NodeMetrics(
            MetricsSettings settings,
            String node,
            EventLoops loops,
            Optional<Supplier<SslContext>> tls,
            ScrapeCheck check)
            throws IOException {
        OtelVariables variables = OtelVariables.ofProcess();
        Optional<MetricsExporters.Push> push = variables
                .target(OtelVariables.Signal.METRICS, settings.otlp())
                .map(receiver ->
                        new MetricsExporters.Push(receiver, variables.metricInterval(), () -> clusterId.get()));
        exporters = settings.listen().isPresent() || push.isPresent()
                ? new MetricsExporters(settings.listen(), push, node, loops, tls, check)
                : null;
        metrics = new Metrics((exporters == null ? MeterProvider.noop() : exporters.provider()).get("io.dotkv"));
        if (exporters != null) {
            ProcessMetrics.define(metrics);
        }
    }

    /** Sets who knows the id of the cluster. It is empty until the process has one. */
    public void identify(Supplier<String> cluster) {
        clusterId = cluster;
    }

    /** What the gRPC server needs to measure its calls. Call it once. */
    public List<ServerStreamTracer.Factory> tracers() {
        return exporters == null ? List.of() : List.of(new CallMetrics(metrics));
    }

    public Engine metered(Engine engine) {
        return exporters == null ? engine : new MeteredEngine(engine, metrics);
    }

    public ClusterTransport metered(ClusterTransport transport) {
        return exporters == null ? transport : new MeteredTransport(transport, metrics);
    }

    /** The metrics of the client API. Call it once. */
    public OperationMetrics operations() {
        return new OperationMetrics(metrics, exporters != null);
    }

    /** @param groups reads a consumer group from its strict keys */
    public void observeStorage(
            Storage storage, Supplier<StorageStatistics> statistics, Function<Group, Optional<GroupStatus>> groups) {
        if (exporters != null) {
            StorageMetrics.define(metrics, storage, statistics, number -> names.getOrDefault(number, "#" + number));
            StrictRowMetrics.define(metrics, storage, groups);
        }
    }

    /** Who is to be told the number of tasks of each group commit. Call it once. */
    public Optional<IntConsumer> commits() {
        return exporters == null ? Optional.empty() : Optional.of(StorageMetrics.commits(metrics));
    }

    public void observeGossip(Supplier<CompletionStage<GossipStatistics>> statistics) {
        ClusterMetrics.define(metrics, statistics);
    }

    public void observeCluster(Cluster cluster, Supplier<CompletionStage<ClusterStatistics>> statistics) {
        if (exporters != null) {
            ClusterMetrics.define(metrics, cluster, statistics);
            var _ = cluster.watch(view -> view.agreement().ifPresent(this::learnNames));
        }
    }

    /** Observes the verdict on the cluster. */
    public void observeHealth(HealthSurvey health) {
        metrics.observe("health", () -> Metrics.await(health.forMetrics()), ClusterMetrics::health);
    }

    /** Observes whether this node is the home. */
    public void observeOwnHome(HomeSurvey homes) {
        metrics.observe("own_home", () -> Metrics.await(homes.isHome()), ClusterMetrics::home);
    }

    public void observeReplication(
            Supplier<ReplicationStatus> status, Supplier<List<StreamStatus>> streams, Supplier<List<RegionLag>> lags) {
        ReplicationMetrics.define(metrics, status, streams);
        metrics.observe("regions", lags::get, ReplicationMetrics::regions);
    }

    public void observeHomes(Supplier<CommandHome.Changes> changes) {
        metrics.observe("homes", changes::get, ReplicationMetrics::homes);
    }

    /** Observes the databases that have a limit or a policy. */
    public void observeCaches(Evictions evictions) {
        metrics.counter("dotkv.cache.evictions", "", "Keys that this node has evicted.", () ->
                (double) evictions.evictedKeys());
        metrics.observe(
                "caches",
                evictions::sizes,
                of -> of.by("database", sizes -> sizes)
                        .gauge(
                                "dotkv.cache.size",
                                "By",
                                "Estimated size of the keys of a database that this node serves.",
                                Long::doubleValue));
    }

    /** Observes how the process is protected. */
    public void observe(NodeSecurity security) {
        metrics.gauge(
                "dotkv.security.insecure",
                "",
                "1 if the node needs no credentials because of --insecure, else 0.",
                () -> security.protection() == Protection.INSECURE ? 1 : 0);
        security.certificates()
                .ifPresent(own -> metrics.gauge(
                        "dotkv.security.certificate_remaining",
                        "s",
                        "Time until the certificate or one of its issuers expires.",
                        () -> (double) Instant.now().until(own.expiresAt(), ChronoUnit.SECONDS)));
        metrics.observe(
                "security",
                security::deniedByReason,
                of -> of.by("reason", denied -> denied)
                        .counter(
                                "dotkv.security.denied",
                                "",
                                "Calls and operations that were denied.",
                                Long::doubleValue));
        metrics.counter("dotkv.security.audit_dropped", "", "Lines that the audit log has dropped.", () ->
                (double) security.droppedAuditLines());
    }

    public void observeUnsentStreams(LongSupplier bytes) {
        metrics.gauge(
                "dotkv.server.unsent_streams",
                "By",
                "Large answers of watches and backups that clients have not received.",
                () -> (double) bytes.getAsLong());
    }

    /** The maps are read at each collection. Those of replies have the names of commands as their keys. */
    public void observeRedis(
            LongSupplier connections,
            Map<String, LongAdder> replies,
            Map<String, LongAdder> errors,
            Map<?, LongAdder> cuts) {
        metrics.gauge("dotkv.redis.connections", "", "Open connections to the Redis port.", () ->
                (double) connections.getAsLong());
        metrics.observe("redis", () -> replies, of -> {
            of.by("command", _ -> replies)
                    .counter("dotkv.redis.commands", "", "Redis commands that were answered.", LongAdder::doubleValue);
            of.by("command", _ -> errors)
                    .counter(
                            "dotkv.redis.errors",
                            "",
                            "Those of them whose reply was an error.",
                            LongAdder::doubleValue);
            of.by("reason", _ -> cuts)
                    .counter(
                            "dotkv.redis.closed",
                            "",
                            "Redis connections that the node has ended.",
                            LongAdder::doubleValue);
        });
    }

    /** @param totals the programs that span partitions, by database */
    public void observeSpans(Supplier<Map<Integer, Long>> totals) {
        metrics.observe(
                "spans",
                totals::get,
                of -> of.by("database", all -> all)
                        .counter(
                                "dotkv.redis.spanning_programs",
                                "",
                                "Writing scripts and transactions whose keys are not kept in one partition.",
                                Long::doubleValue));
    }

    public void observe(ClientMemory memory, HeapPool heap) {
        metrics.gauge(
                "dotkv.server.pooled",
                "By",
                "Heap that requests, replies, connections, watches and subscriptions hold together.",
                () -> (double) heap.heldBytes());
        Map<String, MemoryAccount> accounts = Map.of("requests", memory.requests(), "replies", memory.replies());
        metrics.observe(
                "clients",
                () -> accounts,
                of -> of.by("account", all -> all)
                        .gauge(
                                "dotkv.server.reserved",
                                "By",
                                "Memory that large requests and replies have reserved.",
                                it -> (double) it.heldBytes())
                        .gauge(
                                "dotkv.server.memory_waiters",
                                "",
                                "Requests that wait for that memory.",
                                MemoryAccount::waiters));
    }

    public void observe(LogQueue log) {
        metrics.counter("dotkv.log.dropped", "", "Lines that the log has dropped.", () -> (double) log.dropped());
    }

    /** A storage knows its peers by number only. */
    private void learnNames(Agreement agreement) {
        names = agreement.state().members().stream()
                .collect(Collectors.toMap(
                        RegisteredMember::number, member -> member.node().name()));
    }

    /** Counts what a canary finds. */
    public Canary.Listener canary() {
        return new Canary.Listener(
                metrics.counter("dotkv.canary.checks", "", "Checks of the canary.", "outcome", Canary.Verdict.values()),
                metrics.counter(
                        "dotkv.canary.violations",
                        "",
                        "Reads of the canary that broke a guarantee.",
                        "kind",
                        Canary.Violation.values()));
    }

    @Override
    public void close() {
        if (exporters != null) {
            exporters.close();
        }
    }
}
