package io.dotkv.launcher.node;

import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.process.ParentWatch;
import io.dotkv.cli.api.process.Signal;
import io.dotkv.cli.api.process.Signals;
import io.dotkv.kubernetes.PodSupervisor;
import io.dotkv.net.HostPort;
import io.dotkv.node.NodeAssembly.ClusterStoppedException;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.NodeServer;
import io.dotkv.server.ServerSettings;
import io.dotkv.server.connection.FileLimits;
import io.dotkv.server.limits.MachineShare;
import io.dotkv.server.limits.OwnMemory;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.telemetry.live.LogQueue;
import io.dotkv.telemetry.metrics.NodeMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node, from its start to its stop. A stop goes in this order: the health check says NOT_SERVING, accepted requests
 * are finished while new ones are refused as not applied, the other members are told, and the storage is synced and
 * closed.
 */
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final int FAILED = 7;
    private static final long HEALTH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long GIVE_BACK_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long DRAIN_MILLIS = 5_000;
    private static final long HANDOVER_MILLIS = 4_000;
    private static final long STREAMS_MILLIS = 200;

    private final NodeSettings settings;
    private final NodeMetrics metrics;
    private final Ports ports;
    private final Layers layers;
    private final NodeServer server;
    private final Optional<RedisServices> redis;
    private final OwnMemory memory = new OwnMemory();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile boolean failed;
    private volatile Optional<Throwable> failure = Optional.empty();
    private volatile boolean isStopped;
    private volatile Optional<PodSupervisor> pod = Optional.empty();
    private boolean serving;

    Node(NodeSettings settings, LogQueue log) throws IOException {
        this(settings, Optional.of(log), UnaryOperator.identity());
    }

    /**
     * @param log empty if the node runs inside another application, which owns the logging
     * @param route maps the address of another process to the address to connect to
     */
    Node(NodeSettings settings, Optional<LogQueue> log, UnaryOperator<HostPort> route) throws IOException {
        this.settings = settings;
        NodeSecurity security = NodeSecurity.open(
                settings.security(), settings.data(), settings.memory().userBytes());
        this.ports = new Ports(settings.eventLoops(), settings.wireCompression(), security, route);
        this.metrics = new NodeMetrics(
                settings.metrics(),
                settings.name().name(),
                ports.loops(),
                security.certificates().map(own -> own::http),
                security::admitsToMetrics);
        metrics.observe(security);
        if (log.isPresent()) {
            metrics.observe(log.get());
        }
        this.layers = new Layers(settings, ports, metrics, this::fail);
        try {
            UpgradeCheck.run(settings, ports.channels());
            FolderFormat.raise(settings);
            layers.build();
            this.server = new NodeServer(
                    new ServerSettings(
                            settings.listen().socketAddress(),
                            settings.wireCompression(),
                            settings.memory(),
                            layers.clientMemory(),
                            layers.callNanos()),
                    ports.loops(),
                    security,
                    layers.services(),
                    layers.observers());
            HttpServices.addTo(server, settings, layers.replication());
            this.redis = settings.redis().map(_ -> new RedisServices(settings, ports, layers, server));
            redis.ifPresent(port -> port.observeBy(metrics));
            layers.heap().count(server::connectionBytes);
            metrics.observe(server.memory(), layers.heap());
            metrics.observeSpans(layers.spans()::totals);
        } catch (IOException | RuntimeException e) {
            // An engine in memory has loaded its data, and saves the data again only when it is closed.
            metrics.close();
            layers.leave();
            close();
            ports.close();
            throw e;
        }
    }

    /** Runs a node until the process is told to end, and returns the exit code. */
    static int run(NodeSettings settings, Optional<PodSupervisor> pod) throws InterruptedException {
        settings.live().logs().format().install(settings.name().name());
        LogQueue log = LogQueue.install();
        try (Signals signals = new Signals()) {
            // Tools send SIGHUP to have files read again. A service manager would not restart a node that ends on it.
            signals.on(Signal.HUP, () -> LOG.info("node {} ignores SIGHUP; SIGTERM stops it", settings.name()));
            return run(settings, pod, log);
        } finally {
            log.stop();
        }
    }

    private static int run(NodeSettings settings, Optional<PodSupervisor> pod, LogQueue log)
            throws InterruptedException {
        if (!canOpenEnough(settings) || !canListen(settings)) {
            return FAILED;
        }
        CompletableFuture<Optional<Node>> built = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> endOfProcess(settings, built, log), "dotkv-stop"));
        Node node;
        try {
            DataFolder.prepare(settings);
            node = new Node(settings, log);
            node.pod = pod;
            built.complete(Optional.of(node));
        } catch (IOException | EngineException e) {
            LOG.error("node {} cannot start: {}{}", settings.name(), e.getMessage(), FileErrors.behind(e));
            return FAILED;
        } finally {
            built.complete(Optional.empty());
        }
        settings.parentPid().ifPresent(parent -> ParentWatch.onGone(parent, () -> stopAfter(parent)));
        boolean isStarted = false;
        try {
            isStarted = node.start();
            if (isStarted) {
                MachineShare.notice(
                                settings.memory().limit(), OwnMemory.total(), settings.cores(), MachineShare.cores())
                        .ifPresent(notice -> LOG.info("node {} {}", settings.name(), notice));
                node.ports.scheduler().schedule(node::giveBackMemory, GIVE_BACK_NANOS);
                node.ended.await();
            }
        } finally {
            // A start also fails when a signal stops the node meanwhile.
            if (!isStarted && !node.stopping.get()) {
                node.failed = true;
            }
            node.stop();
        }
        return node.failed ? FAILED : 0;
    }

    private static boolean canOpenEnough(NodeSettings settings) {
        long files = FileLimits.ofProcess().total();
        if (files < FileLimits.LEAST) {
            LOG.error(
                    "node {} cannot start: the process may open only {} files, and needs {}. Raise ulimit -n",
                    settings.name(),
                    files,
                    FileLimits.LEAST);
        }
        return files >= FileLimits.LEAST;
    }

    /** Checks the ports before anything is made or opened, so that a wrong port leaves no data folder behind. */
    private static boolean canListen(NodeSettings settings) {
        return canListen(settings, "--listen", settings.listen())
                && settings.redis().stream()
                        .flatMap(redis -> redis.addresses().entrySet().stream())
                        .allMatch(each -> canListen(settings, each.getKey(), each.getValue()));
    }

    private static boolean canListen(NodeSettings settings, String option, HostPort address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address.socketAddress());
            return true;
        } catch (IOException e) {
            sayCannotListen(settings, option, address, e);
            return false;
        }
    }

    private static void sayCannotListen(NodeSettings settings, String option, HostPort address, IOException e) {
        LOG.error(
                "node {} cannot listen on {}: {}. {} with {}",
                settings.name(),
                address,
                e.getMessage(),
                whyNot(address.socketAddress(), String.valueOf(e.getMessage())),
                option);
    }

    private static String whyNot(InetSocketAddress address, String reason) {
        if (address.isUnresolved()) {
            return "The host name cannot be resolved; choose another address";
        }
        if (reason.contains("in use")) {
            return "Is another program using the port? Choose another";
        }
        return "Is it an address of this machine, and may this user take the port? Choose another";
    }

    /**
     * The shutdown hook. It does not wait for a durable engine that is still opening. It does wait for an engine in
     * memory, which has to save the data that it has loaded.
     */
    private static void endOfProcess(NodeSettings settings, CompletableFuture<Optional<Node>> built, LogQueue log) {
        Optional<Node> node = settings.storage().engine().isDurable() ? built.getNow(Optional.empty()) : built.join();
        node.ifPresent(running -> running.stopAndHalt(log));
    }

    /** Stops the node, and halts the JVM so that an orderly stop has the exit code 0 instead of that of the signal. */
    private void stopAndHalt(LogQueue log) {
        pod.ifPresent(PodSupervisor::awaitStop);
        stop();
        log.stop();
        Runtime.getRuntime().halt(failed || !isStopped ? FAILED : 0);
    }

    private static void stopAfter(long parent) {
        LOG.info("process {} has ended, so this node stops", parent);
        System.exit(0);
    }

    synchronized boolean start() {
        if (stopping.get()) {
            return false;
        }
        try {
            server.start();
        } catch (IOException e) {
            sayCannotListen(settings, "--listen", settings.listen(), e);
            return false;
        }
        if (redis.isPresent() && !start(redis.get())) {
            return false;
        }
        LOG.info(
                "node {} runs {}, listens on {} (others reach it at {}), and stores in {}",
                settings.name(),
                settings.services().stream().sorted().map(Service::toString).collect(Collectors.joining(", ")),
                settings.listen(),
                settings.advertise(),
                settings.storage().engine().isDurable()
                        ? settings.data().toAbsolutePath()
                        : settings.storage().engine().name());
        LOG.info("node {} may use {}", settings.name(), settings.memory());
        layers.start();
        pod.ifPresent(layers::startSupervisor);
        Optional.ofNullable(layers.replication()).ifPresent(LocalReplication::startSelfCheck);
        ports.watches().execute(this::watchHealth);
        return true;
    }

    private boolean start(RedisServices port) {
        try {
            port.start();
        } catch (IOException e) {
            sayCannotListen(settings, "--redis", port.address(), e);
            return false;
        }
        return settings.redis()
                .flatMap(NodeSettings.RedisChoice::shards)
                .map(second -> startShard(port, second))
                .orElse(true);
    }

    private boolean startShard(RedisServices port, ShardOptions.ShardAddresses second) {
        try {
            port.startShard(second);
            return true;
        } catch (IOException e) {
            sayCannotListen(settings, "--redis-shards", second.listen(), e);
            return false;
        }
    }

    /** Closes the gRPC port and its connections, without a word to the other members. */
    void stopListening() throws InterruptedException {
        server.stop(0);
    }

    Layers layers() {
        return layers;
    }

    /** The Redis port, once it has started; 0 if there is none. */
    int redisPort() {
        return redis.map(RedisServices::port).orElse(0);
    }

    int shardPort() {
        return redis.map(RedisServices::shardPort).orElse(0);
    }

    /** The gRPC port, once the node has started. */
    int port() {
        return server.port();
    }

    /** Whether the node serves and coordinates writes, all its replicas vote, and it sees these members alive. */
    CompletionStage<Boolean> isReadyWith(Set<String> members) {
        return isServing() ? layers.isReadyWith(members) : CompletableFuture.completedStage(false);
    }

    Optional<Throwable> failure() {
        return failure;
    }

    private void giveBackMemory() {
        memory.giveBack();
        if (!stopping.get()) {
            ports.scheduler().schedule(this::giveBackMemory, GIVE_BACK_NANOS);
        }
    }

    /** Runs apart from the scheduler of the layers, so that it also tells when that hangs. */
    private void watchHealth() {
        LocalReplication replication = layers.replication();
        boolean isFilling = replication != null && replication.isRegionFilling();
        boolean now = isServing() && !isFilling && pod.stream().allMatch(PodSupervisor::isReady);
        if (now != serving) {
            serving = now;
            redis.ifPresent(RedisServices::servingChanged);
            server.setServing(now);
            LOG.info("node {} {}", settings.name(), now ? "serves requests" : "does not serve requests");
        }
        if (!stopping.get()) {
            ports.watches().scheduleTick(this::watchHealth, HEALTH_NANOS);
        }
    }

    private boolean isServing() {
        return isServing(layers.replication()) && redis.stream().allMatch(RedisServices::isReady);
    }

    static boolean isServing(@Nullable LocalReplication replication) {
        if (replication == null) {
            return true;
        }
        ReplicationStatus status = replication.status();
        return status.ready() && status.assigned();
    }

    private void fail(Throwable cause) {
        pod.ifPresent(own -> own.onFatal(String.valueOf(cause.getMessage())));
        if (cause instanceof ClusterStoppedException && layers.isLeavingForGood()) {
            LOG.info("node {} has left the cluster", settings.name());
            pod.filter(_ -> layers.hasHandedOver()).ifPresent(PodSupervisor::onHandedOver);
        } else {
            LOG.error("node {} stops after a fatal error: {}", settings.name(), cause.getMessage());
            failure = Optional.of(cause);
            failed = true;
        }
        ended.countDown();
    }

    /** Stops the node. A second caller waits for the first, so that a signal does not cut a stop short. */
    synchronized void stop() {
        if (!stopping.compareAndSet(false, true)) {
            return;
        }
        LOG.info("node {} stops", settings.name());
        pod.ifPresent(PodSupervisor::stop);
        server.leaveService();
        handOver();
        redis.ifPresent(RedisServices::stop);
        drain(layers.replication());
        metrics.close();
        layers.leave();
        try {
            server.stop(STREAMS_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close();
        ports.close();
        LOG.info("node {} has stopped", settings.name());
        isStopped = true;
        ended.countDown();
    }

    /** Closes the layers. A failure of the disk is logged and not thrown, so that the caller closes the rest. */
    private void close() {
        try {
            layers.close();
        } catch (EngineException e) {
            LOG.error("node {} could not close its storage cleanly: {}", settings.name(), e.getMessage());
            failed = true;
        }
    }

    /** The handover ends by itself within seconds. The limit here is for a scheduler that has failed. */
    void handOver() {
        LocalReplication replication = layers.replication();
        if (replication != null) {
            replication
                    .handOver()
                    .toCompletableFuture()
                    .completeOnTimeout(null, HANDOVER_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void drain(@Nullable LocalReplication replication) {
        if (replication == null) {
            return;
        }
        try {
            replication.drain().toCompletableFuture().get(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "{} requests were still running after {} ms and were cancelled",
                    replication.status().inFlight(),
                    DRAIN_MILLIS);
        } catch (ExecutionException e) {
            LOG.error("requests could not be finished", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Otherwise the server cuts idle watches off before they have told their clients to go to another node.
        replication.feeds().wakeAll();
    }
}
