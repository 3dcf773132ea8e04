package io.dotkv.server;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.server.connection.ConnectionGate;
import io.dotkv.server.connection.Connections;
import io.dotkv.server.connection.FileLimits;
import io.dotkv.server.connection.SidePort;
import io.dotkv.server.connection.StreamWindows;
import io.dotkv.server.connection.StreamWindows.Inflow;
import io.dotkv.server.connection.TurnedAway;
import io.dotkv.server.http.HealthRoute;
import io.dotkv.server.http.HttpResponder;
import io.dotkv.server.http.HttpRoute;
import io.dotkv.server.limits.IncomingRequests;
import io.dotkv.server.limits.MemoryPlan;
import io.dotkv.server.pause.Heartbeat;
import io.dotkv.server.pause.HeldCalls;
import io.dotkv.server.pause.ProcessPauses;
import io.dotkv.server.pause.WatchedConnections;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC server of a node: the services of its layers, the standard health service, and reflection. Its port also
 * speaks HTTP.
 */
public final class NodeServer {
    /**
     * The largest message that is taken. Replicas that cannot reach each other may each fill a key to its limit, which
     * is 20 MiB at the most, so that the row of three replicas together fits.
     */
    static final int MAX_MESSAGE_BYTES = 64 << 20;

    private static final int MAX_METADATA_BYTES = 16 << 10;

    /** A client that pings more often has its connection closed. */
    private static final int PINGS_EVERY_SECONDS = 1;

    private static final int MAX_CALLS_PER_CONNECTION = 10_000;
    private static final int IDLE_MINUTES = 10;
    private static final int RESET_WINDOW_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

    private final HealthStatusManager health = new HealthStatusManager();
    private volatile Supplier<OptionalLong> lagNanos = OptionalLong::empty;
    private final HttpResponder http = new HealthRoute(this::isServing, () -> lagNanos.get()).responder();
    private final ConnectionGate gate;
    private final GuardedMethods methods;
    private final EventLoops loops;
    private final ClientMemory ofClients;
    private final Map<AsciiString, Inflow> inflows;
    private final ByteBudget wideWindows;
    private final long maxCallBytes;
    private final Clock clock = new SystemClock();
    private final ProcessPauses pauses = new ProcessPauses(clock.elapsedNanos());
    private final WatchedConnections watched = new WatchedConnections(pauses, clock, this::controlFlow);
    private final Heartbeat heartbeat = new Heartbeat(pauses, clock, watched::checkAll);
    private final List<String> names;
    private final Server server;
    private volatile boolean serving;

    public NodeServer(
            ServerSettings settings,
            EventLoops loops,
            Guard guard,
            List<LayerService> services,
            CallObservers observers) {
        MemoryPlan memory = settings.memory();
        this.loops = loops;
        this.gate = newGate(guard, memory, loops.workers());
        this.ofClients = settings.ofClients();
        this.wideWindows = new ByteBudget(memory.streamWindowBytes());
        this.inflows = inflowsOf(services);
        this.maxCallBytes = Math.min(MAX_MESSAGE_BYTES, memory.incomingBytes());
        ByteBudget unsent = new ByteBudget(memory.unsentAnswerBytes());
        this.names = services.stream().map(LayerService::name).toList();
        IncomingRequests incoming = new IncomingRequests(memory, ofClients.requests());
        NettyServerBuilder builder = NettyServerBuilder.forAddress(settings.address())
                .bossEventLoopGroup(loops.workers())
                .workerEventLoopGroup(loops.workers())
                .channelFactory(() -> guarded(loops.newServerChannel()))
                .protocolNegotiator(watched)
                .directExecutor()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .flowControlWindow(StreamWindows.FIRST_BYTES)
                .permitKeepAliveTime(PINGS_EVERY_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                .keepAliveTime(IDLE_MINUTES, TimeUnit.MINUTES)
                .maxRstFramesPerWindow(2 * MAX_CALLS_PER_CONNECTION, RESET_WINDOW_SECONDS)
                .addStreamTracerFactory(incoming);
        observers.tracers().forEach(builder::addStreamTracerFactory);
        CallChain chain =
                new CallChain(settings, guard, new HeldCalls(watched), observers, unsent, ofClients.replies());
        Stream.of(
                        health.getHealthService(),
                        ProtoReflectionServiceV1.newInstance(),
                        reflectionForOlderTools(),
                        guard.service())
                .map(chain::of)
                .forEach(builder::addService);
        services.stream().map(chain::of).forEach(builder::addService);
        this.server = builder.build();
        this.methods = new GuardedMethods(
                Stream.concat(
                                Stream.of(guard.guard(guard.service().bindService())),
                                services.stream().map(chain::inProcess))
                        .flatMap(service -> service.getMethods().stream())
                        .collect(Collectors.toUnmodifiableMap(
                                method -> method.getMethodDescriptor().getFullMethodName(), method -> method)),
                incoming,
                unsent,
                ofClients.requests());
        names.forEach(name -> health.setStatus(name, ServingStatus.SERVING));
        setServing(false);
    }

    private static Map<AsciiString, Inflow> inflowsOf(List<LayerService> services) {
        return services.stream()
                .flatMap(layer -> layer.service().bindService().getServiceDescriptor().getMethods().stream())
                .collect(Collectors.toUnmodifiableMap(
                        method -> AsciiString.of("/" + method.getFullMethodName()), NodeServer::inflowOf));
    }

    private static Inflow inflowOf(MethodDescriptor<?, ?> method) {
        boolean isSingle = method.getType().clientSendsOneMessage();
        if (CallChain.isForClients(method.getServiceName())) {
            // As a single call, a watch would keep its reservation for as long as it lasts.
            return isSingle && method.getType().serverSendsOneMessage() ? Inflow.CLIENT_CALL : Inflow.CLIENT_STREAM;
        }
        return isSingle ? Inflow.PEER_CALL : Inflow.PEER_STREAM;
    }

    private void controlFlow(Http2ConnectionHandler http2) {
        http2.decoder()
                .frameListener(new StreamWindows(http2, inflows, ofClients.requests(), wideWindows, maxCallBytes));
    }

    @SuppressWarnings("deprecation") // BloomRPC and older grpcurl know only v1alpha.
    private static BindableService reflectionForOlderTools() {
        return ProtoReflectionService.newInstance();
    }

    private ConnectionGate newGate(Guard guard, MemoryPlan memory, ScheduledExecutorService timer) {
        Executor inAMinute = task -> {
            var _ = timer.schedule(task, 1, TimeUnit.MINUTES);
        };
        return new ConnectionGate(
                new Connections(
                        Connections.bound(FileLimits.ofProcess(), memory),
                        guard.connectionsPerAddress(),
                        System::nanoTime),
                new TurnedAway(LOG::warn, inAMinute),
                http,
                guard.certificates().map(own -> own::server),
                memory.anonymousBytes());
    }

    private ServerChannel guarded(ServerChannel channel) {
        channel.pipeline().addLast(gate);
        return channel;
    }

    /** Opens a port for another protocol. Its caller closes it. */
    public SidePort listen(InetSocketAddress address, SidePort.Protocol protocol) throws IOException {
        ChannelFactory<ServerChannel> sockets = loops::newServerChannel;
        ServerBootstrap bootstrap = new ServerBootstrap().group(loops.workers()).channelFactory(sockets);
        return new SidePort(address, bootstrap, gate, protocol);
    }

    /** Gives a route the HTTP requests of the port that no earlier route takes. */
    public void serve(HttpRoute route) {
        http.add(route);
    }

    /** Sets what {@code /health?max_lag} compares with. */
    public void followLag(Supplier<OptionalLong> incomingNanos) {
        lagNanos = incomingNanos;
    }

    public GuardedMethods methods() {
        return methods;
    }

    private boolean isServing() {
        return serving;
    }

    /** What the clients of all protocols share. */
    public ClientMemory memory() {
        return ofClients;
    }

    /** The heap of the open connections. */
    public long connectionBytes() {
        return gate.open() * MemoryPlan.CONNECTION_BYTES;
    }

    /** How many connections were refused for being over a limit. */
    public long rejectedConnections() {
        return gate.rejected();
    }

    public void start() throws IOException {
        server.start();
    }

    public int port() {
        return server.getListenSockets().getFirst() instanceof InetSocketAddress address ? address.getPort() : 0;
    }

    /** Sets the health of the node as a whole and of its replication layer; the layers below serve from the start. */
    public void setServing(boolean now) {
        serving = now;
        ServingStatus status = now ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        names.stream().filter(CallChain::isForClients).forEach(name -> health.setStatus(name, status));
    }

    /** Reports NOT_SERVING from now on, whatever is said later. */
    public void leaveService() {
        serving = false;
        health.enterTerminalState();
    }

    /** Takes no new calls, gives those that run so long to end, then cuts them off. */
    public void stop(long graceMillis) throws InterruptedException {
        server.shutdown();
        if (!server.awaitTermination(graceMillis, TimeUnit.MILLISECONDS)) {
            server.shutdownNow();
            server.awaitTermination(1, TimeUnit.SECONDS);
        }
        heartbeat.close();
    }
}
