package io.dotkv.launcher.node;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusPorts;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.grpc.ClusterGrpcService;
import io.dotkv.cluster.grpc.GrpcClusterTransport;
import io.dotkv.cluster.grpc.RemoteCluster;
import io.dotkv.cluster.local.LocalCluster;
import io.dotkv.cluster.system.FileClusterStore;
import io.dotkv.demo.DemoAgent;
import io.dotkv.discovery.Discovery;
import io.dotkv.gossip.api.Gossip;
import io.dotkv.gossip.grpc.GossipGrpcService;
import io.dotkv.gossip.grpc.GrpcGossipTransport;
import io.dotkv.gossip.grpc.RemoteGossip;
import io.dotkv.gossip.local.LocalGossip;
import io.dotkv.gossip.system.FileGenerationStore;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kubernetes.PodSupervisor;
import io.dotkv.node.NodeAssembly;
import io.dotkv.redis.forward.grpc.ProgramGrpcService;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.feed.ConsumerGroup;
import io.dotkv.replication.grpc.GrpcPullPrompt;
import io.dotkv.replication.grpc.TransferGrpcService;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.server.CallObservers;
import io.dotkv.server.LayerService;
import io.dotkv.server.connection.OlderDumps;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.grpc.StorageGrpcService;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.system.ThreadWorkers;
import io.dotkv.telemetry.activity.ActivitySurvey;
import io.dotkv.telemetry.activity.DatabaseSurvey;
import io.dotkv.telemetry.activity.HealthSurvey;
import io.dotkv.telemetry.activity.HomeSurvey;
import io.dotkv.telemetry.activity.OwnActivity;
import io.dotkv.telemetry.activity.SpanTally;
import io.dotkv.telemetry.activity.StrictWrites;
import io.dotkv.telemetry.activity.Surveys;
import io.dotkv.telemetry.live.ReplicationLimits;
import io.dotkv.telemetry.metrics.Canary;
import io.dotkv.telemetry.metrics.NodeMetrics;
import io.dotkv.telemetry.trace.Diagnostics;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The layers of one process, put together by the {@link NodeAssembly}, and their gRPC services. A layer calls another
 * directly if both run in this process, and otherwise through its gRPC client.
 */
final class Layers {
    private static final long WAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Logger LOG = LoggerFactory.getLogger(Layers.class);

    private final NodeSettings settings;
    private final Ports ports;
    private final NodeMetrics metrics;
    private final HeapPool heap;
    private final ClientMemory clientMemory;
    private LongSupplier callNanos = () -> 0;
    private final NodeAssembly assembly;
    private final ExchangeSettings exchange;
    private final LayerChannels channels;
    private final PeerStorages peers;
    private final Diagnostics diagnostics;
    private final DatabaseSurvey databases;
    private final List<LayerService> services = new ArrayList<>();
    private volatile NodeIdentity self = NodeIdentity.UNKNOWN;
    private volatile int replicas = 1;
    private volatile @Nullable ClusterView lastView;
    private @Nullable LocalStorage storage;
    private @Nullable LocalGossip gossip;
    private @Nullable LocalCluster cluster;
    private @Nullable LocalReplication replication;
    private @Nullable ClientApi clientApi;
    private @Nullable Bus bus;
    private @Nullable ProgramGrpcService programService;
    private @Nullable TransferGrpcService transferService;
    private @Nullable Cluster followed;

    /** @param fatal is called with the cause when the process cannot go on */
    Layers(NodeSettings settings, Ports ports, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.settings = settings;
        this.ports = ports;
        this.metrics = metrics;
        this.heap = new HeapPool(settings.memory().poolBytes());
        this.clientMemory = new ClientMemory(
                heap.account(settings.memory().clientRequestBytes()),
                heap.account(settings.memory().clientReplyBytes()),
                heap.budget(settings.memory().watchedKeyBytes()));
        this.assembly = new NodeAssembly(new NodeAssembly.ProcessPorts(
                ports.clock(), ports.scheduler(), ports.watches(), ports.planner(), ports::random, fatal, heap));
        ExchangeSettings defaults = ExchangeSettings.defaults();
        this.exchange =
                defaults.with(defaults.inFlight().withBytes(settings.memory().exchangeBytes()));
        this.channels = new LayerChannels(ports.channels(), this::self);
        this.peers = new PeerStorages(
                ports.channels(),
                ports::exchange,
                defaults.with(defaults.inFlight().withBytes(settings.memory().unsentCallBytes())),
                settings.eventLoops(),
                settings.memory().incomingPageBytes());
        this.diagnostics = new Diagnostics(
                settings.name().name(), settings.live(), ports.clock(), peers::channelOf, this::clusterId);
        assembly.onClose(diagnostics::close);
        assembly.onStart(this::wakeHeapLater);
        this.databases = new DatabaseSurvey(
                () -> storage == null ? CompletableFuture.completedFuture(List.of()) : storage.databases(),
                () -> Optional.ofNullable(lastView),
                channels::replication,
                ports.clock());
    }

    /** Builds the layers. They answer calls, but begin no work of their own until {@link #start}. */
    void build() throws IOException {
        if (settings.demo().isPresent()) {
            DemoAgent agent = DemoAgent.start(
                    settings.demo().get(),
                    settings.listen().port(),
                    ports.loops(),
                    ports.channels().cuts());
            assembly.onClose(agent::close);
            offer(agent, this::self);
        }
        if (settings.runs(Service.STORAGE)) {
            buildStorage();
        }
        if (settings.runs(Service.GOSSIP)) {
            buildGossip();
        }
        if (settings.runs(Service.CLUSTER)) {
            buildCluster();
        }
        if (settings.runs(Service.REPLICATION)) {
            buildReplication();
        } else if (settings.remote().cluster().isPresent()) {
            // This process follows the cluster only to learn the users and their roles.
            var _ = attach();
        }
        metrics.identify(this::clusterId);

        HealthSurvey health = new HealthSurvey(
                () -> Optional.ofNullable(lastView),
                () -> replication == null ? List.of() : replication.admin().regionLags(),
                new MemberStorages(settings.name(), Optional.ofNullable(storage), channels),
                ports.planner(),
                ports.clock());
        if (followed != null) {
            metrics.observeHealth(health);
        }
        HomeSurvey homes = new HomeSurvey(
                Optional.ofNullable(replication).map(LocalReplication::home),
                () -> Optional.ofNullable(lastView),
                channels::replication,
                ports.clock());
        if (settings.runs(Service.CLUSTER)) {
            metrics.observeOwnHome(homes);
        }
        offer(
                diagnostics.service(new Surveys(activity(), health, homes, databases)),
                storage != null ? storage::identity : this::self);
    }

    DatabaseSurvey databases() {
        return databases;
    }

    StrictWrites strictWrites() {
        return diagnostics.requests().strictWrites();
    }

    SpanTally spans() {
        return diagnostics.requests().spans();
    }

    private ActivitySurvey activity() {
        OwnActivity own = new OwnActivity(
                settings.name(),
                Optional.ofNullable(replication).map(_ -> diagnostics.requests()),
                Optional.ofNullable(storage).map(local -> local::overview),
                ports.clock());
        return new ActivitySurvey(own, () -> Optional.ofNullable(lastView), channels::replication, ports.clock());
    }

    private void offer(BindableService service, Supplier<NodeIdentity> own) {
        services.add(LayerService.of(service, own, new OlderDumps(this::hasRules)));
    }

    private boolean hasRules() {
        return Optional.ofNullable(lastView)
                .flatMap(ClusterView::agreement)
                .filter(agreed -> !agreed.layout().rules().equals(PartitionRules.BY_KEY))
                .isPresent();
    }

    /** The identity of this node, from the latest view of the cluster layer. */
    private NodeIdentity self() {
        return self;
    }

    /** The id of the cluster; empty until a layer of this process knows it. */
    String clusterId() {
        return self.clusterId().isEmpty() && storage != null
                ? storage.identity().clusterId()
                : self.clusterId();
    }

    private void follow(Cluster members) {
        followed = members;
        var _ = members.watch(view -> {
            self = view.identity();
            lastView = view;
            view.agreement().ifPresent(peers::follow);
            view.agreement().ifPresent(spans()::follow);
            view.agreement().ifPresent(agreed -> replicas = agreed.layout().replicas());
        });
        ports.security().follow(members);
    }

    /** Starts the work of the layers. Call this once other nodes can reach this node. */
    void start() {
        assembly.start();
    }

    /** Starts the supervisor of a Kubernetes pod. The process of a pod always runs all layers. */
    void startSupervisor(PodSupervisor pod) {
        pod.start(
                Objects.requireNonNull(cluster),
                Objects.requireNonNull(storage),
                Objects.requireNonNull(replication).admin());
    }

    /**
     * Whether the storage has its boot, all its replicas vote, and this node sees the members with these names alive.
     * Only for a process with all layers.
     */
    CompletionStage<Boolean> isReadyWith(Set<String> members) {
        return Objects.requireNonNull(storage)
                .call(new Requests.Describe())
                .thenCombine(
                        Objects.requireNonNull(cluster).view(),
                        (outcome, view) -> outcome instanceof Outcome.Done(StorageDescription described)
                                && described.boot() > 0
                                && described.partitionsNotVoting() == 0
                                && members.stream()
                                        .allMatch(name -> view.member(new NodeId(name))
                                                .filter(member -> member.health() == Health.ALIVE)
                                                .isPresent()));
    }

    /** How long the current call of a client may take. */
    LongSupplier callNanos() {
        return callNanos;
    }

    private void wakeHeapLater() {
        ports.scheduler()
                .scheduleTick(
                        () -> {
                            heap.wake();
                            wakeHeapLater();
                        },
                        WAKE_NANOS);
    }

    HeapPool heap() {
        return heap;
    }

    ClientMemory clientMemory() {
        return clientMemory;
    }

    List<LayerService> services() {
        return services;
    }

    /** The client API with all its wrappers. Only for a process with the replication layer. */
    ClientApi clientApi() {
        return Objects.requireNonNull(clientApi);
    }

    /** Only for a process with the replication layer. */
    Bus bus() {
        return Objects.requireNonNull(bus);
    }

    /**
     * Only for a process with the replication layer. The service accepts forwarded programs only after the Redis port
     * has given it a {@code ProgramHost} to run them.
     */
    ProgramGrpcService programService() {
        return Objects.requireNonNull(programService);
    }

    /** Only for a process with the replication layer. */
    TransferGrpcService transferService() {
        return Objects.requireNonNull(transferService);
    }

    LayerChannels channels() {
        return channels;
    }

    /** Only for a process with the replication layer. */
    Cluster members() {
        return Objects.requireNonNull(followed);
    }

    @Nullable
    LocalStorage storage() {
        return storage;
    }

    int replicas() {
        return replicas;
    }

    CallObservers observers() {
        return new CallObservers(metrics.tracers(), List.of(diagnostics.interceptor()));
    }

    @Nullable
    LocalReplication replication() {
        return replication;
    }

    private void buildStorage() throws IOException {
        OpenedEngine opened = OpenedEngine.of(settings);
        storage = assembly.storage(
                metrics.metered(opened.engine()),
                opened.identity(),
                settings.storageSettings(),
                Ports.machineBoot(),
                new ThreadWorkers(ports.loops()::current, ports.loops()::one));
        metrics.observeStorage(storage, storage::statistics, ConsumerGroup::statusOf);
        metrics.commits().ifPresent(storage::onCommit);
        offer(
                new StorageGrpcService(
                        storage,
                        () -> ports.exchangeHere().with(diagnostics.tracer()),
                        exchange,
                        settings.facts(diagnostics.live()),
                        settings.memoryQuotas()),
                storage::identity);
    }

    private void buildGossip() throws IOException {
        gossip = assembly.gossip(
                settings.name().name(),
                new GrpcGossipTransport(
                        peer -> channels.gossip(Objects.requireNonNull(gossip).identity(), peer)),
                new FileGenerationStore(settings.data()));
        metrics.observeGossip(gossip::statistics);
        offer(new GossipGrpcService(gossip), gossip::identity);
    }

    private void buildCluster() throws IOException {
        Gossip news = gossip != null
                ? gossip
                : new RemoteGossip(
                        channels.ownGossip(settings.remote().gossip().orElseThrow()),
                        ports.scheduler(),
                        ports.random());
        FileClusterStore store = new FileClusterStore(
                settings.data().resolve("cluster"), settings.storage().acceptsCopy());
        store.lock();
        assembly.onClose(() -> release(store));
        Discovery discovery = new Discovery(settings.joining().discovery());
        assembly.onStart(() -> discovery.register(settings.name().name(), settings.advertise()));
        assembly.onClose(discovery::close);
        cluster = assembly.cluster(
                settings.cluster(),
                store,
                news,
                metrics.metered(new GrpcClusterTransport(channels::cluster, discovery::resolve)),
                ports::secureBytes);
        follow(cluster);
        metrics.observeCluster(cluster, cluster::statistics);
        offer(
                new ClusterGrpcService(
                        cluster,
                        cluster,
                        ports.clock(),
                        ports.planner(),
                        ports.channels()::mismatches,
                        channels::member),
                this::self);
    }

    private static void release(FileClusterStore store) {
        try {
            store.close();
        } catch (IOException e) {
            LOG.warn("the folder of the cluster layer could not be released", e);
        }
    }

    private void buildReplication() {
        Cluster members = cluster != null ? cluster : attach();
        Optional<Storage> own = storage != null
                ? Optional.of(storage)
                : settings.remote()
                        .storage()
                        .map(address -> peers.own(settings.name().name(), this::self, address.toString()));
        assembly.onClose(peers::close);
        LocalReplication local = assembly.replication(
                members,
                own,
                peers,
                new GrpcPullPrompt(channels::replication),
                channels.links(ports, settings.replication()),
                settings.replication());
        replication = local;
        metrics.observeReplication(local::status, local::streams, local.admin()::regionLags);
        metrics.observeHomes(local.home()::changes);
        metrics.observeCaches(local.evictions());
        if (settings.metrics().hasCanary()) {
            assembly.onStart(
                    new Canary(local, ports.clock(), ports.scheduler(), ports.random(), metrics.canary())::start);
        }
        ReplicationLimits.register(
                diagnostics.live(),
                settings.live(),
                settings.scrub(),
                local::limitRequests,
                local::limitScans,
                local::limitScrub);
        ClientServices.Offered offered =
                new ClientServices(settings, ports, metrics, heap, clientMemory, this::self).of(local, diagnostics);
        clientApi = offered.api();
        transferService = offered.transfer();
        callNanos = offered.callNanos();
        services.addAll(offered.services());
        buildBus(members, local);
        programService = new ProgramGrpcService(ports::loopHere);
        offer(programService, this::self);
    }

    /**
     * Builds the bus, which carries the messages of {@code PUBLISH} and keyspace notifications between the nodes. A
     * node without the Redis port needs the bus too, to tell the clients of other nodes of keys that expire here.
     */
    private void buildBus(Cluster members, LocalReplication local) {
        Bus own = new Bus(
                new BusPorts(settings.name(), ports.clock(), ports.watches(), channels::replication),
                heap,
                settings.memory().busBytes(),
                settings.keyspaceEvents());
        bus = own;
        BusSources.connect(
                own,
                settings.redis().map(NodeSettings.RedisChoice::level).orElse(Consistency.DEFAULT),
                members,
                storage,
                local);
        assembly.onClose(own::close);
        offer(own.service(), this::self);
    }

    private Cluster attach() {
        RemoteCluster attached = new RemoteCluster(
                channels.ownCluster(settings.remote().cluster().orElseThrow()),
                ports.clock(),
                ports.scheduler(),
                ports.random());
        follow(attached);
        assembly.onStart(attached::start);
        assembly.onClose(attached::close);
        return attached;
    }

    /** Whether the node is leaving the cluster permanently, or has left, as opposed to being removed. */
    boolean isLeavingForGood() {
        return cluster != null && cluster.isLeaving();
    }

    boolean hasHandedOver() {
        return cluster != null && cluster.hasHandedOver();
    }

    /** Tells the other members that this node leaves. */
    void leave() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Closes the layers, from replication down to storage. Call this once the network is no longer needed. */
    void close() {
        assembly.close();
    }
}
