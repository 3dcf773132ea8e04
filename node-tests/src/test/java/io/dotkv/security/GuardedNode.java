package io.dotkv.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.rpc.ErrorInfo;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Channels;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SecurityOptions;
import io.dotkv.net.CertificateFolder;
import io.dotkv.net.HostPort;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import io.dotkv.redis.port.LoopScheduler;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.backup.grpc.BackupGrpcService;
import io.dotkv.replication.feed.grpc.FeedGrpcService;
import io.dotkv.replication.grpc.Pipelines;
import io.dotkv.replication.grpc.ReplicationGrpcService;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.replication.strict.grpc.LockGrpcService;
import io.dotkv.replication.strict.grpc.StrictGrpcService;
import io.dotkv.server.connection.ConnectionGate;
import io.dotkv.server.connection.Connections;
import io.dotkv.server.connection.TurnedAway;
import io.dotkv.server.http.HealthRoute;
import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * The TLS and the guard of node n1 in this process, in front of the client API of a test. Its certificates are in the
 * folder n1. In a command line, ~ stands for the folder of the test.
 */
final class GuardedNode implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);

    final PolicyCluster cluster = new PolicyCluster();
    final List<String> turnedAway = new CopyOnWriteArrayList<>();
    /** Those that the node names beside itself. They do not answer. */
    final List<String> otherMembers = new CopyOnWriteArrayList<>();

    final NodeSecurity security;
    private final Path folder;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Channels> opened = new ArrayList<>();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-streams", (thread, failure) -> {});
    private final Server server;

    GuardedNode(Path folder, String options) throws IOException {
        this(folder, options, (_, _) -> new CompletableFuture<>());
    }

    /** @param layer answers the operations that were allowed */
    GuardedNode(Path folder, String options, BiFunction<RequestContext, Operation<?>, CompletionStage<?>> layer)
            throws IOException {
        this.folder = folder;
        security = NodeSecurity.open(
                CommandLine.populateCommand(new SecurityOptions(), words("--certs ~/n1 " + options))
                        .settings("n1", new HostPort("127.0.0.1", 0)),
                folder.resolve("data"),
                64 << 20);
        security.follow(cluster);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelFactory(this::gated)
                .directExecutor();
        Rpcs rpcs = rpcs(security.authorized(api(layer)));
        Pipelines pipelines = new Pipelines(
                rpcs,
                new ClientMemory(1 << 20, 1 << 20),
                new ByteBudget(1 << 20),
                new ByteBudget(1 << 20),
                () -> Runnable::run,
                new LoopScheduler(loop.next()),
                _ -> {});
        Stream.of(
                        security.service(),
                        new Members(),
                        new ReplicationGrpcService(pipelines, () -> "id"),
                        new StrictGrpcService(pipelines),
                        new LockGrpcService(rpcs),
                        new FeedGrpcService(rpcs),
                        new BackupGrpcService(rpcs))
                .forEach(service -> builder.addService(security.guard(service.bindService())));
        server = builder.build().start();
    }

    Rpcs rpcs(ClientApi api) {
        Clock clock = new SystemClock();
        return new Rpcs(
                api,
                NodeSecurity::caller,
                clock,
                ReplicationGrpcSettings.defaults(),
                new StreamBudget(1 << 20, clock, scheduler),
                _ -> {});
    }

    static ClientApi api(BiFunction<RequestContext, Operation<?>, CompletionStage<?>> layer) {
        return new ClientApi() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                return (CompletionStage<Result<R>>) layer.apply(context, operation);
            }
        };
    }

    private ServerChannel gated() {
        ServerChannel channel = new NioServerSocketChannel();
        channel.pipeline()
                .addLast(new ConnectionGate(
                        new Connections(1000, 1000, System::nanoTime),
                        new TurnedAway(turnedAway::add, _ -> {}),
                        new HealthRoute(() -> true).responder(),
                        security.certificates().map(own -> own::server),
                        64 << 20));
        return channel;
    }

    private final class Members extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> out) {
            GetClusterResponse.Builder view = GetClusterResponse.newBuilder().setAnsweredBy("n1");
            view.addMembersBuilder().setNode("n1");
            otherMembers.forEach(name -> view.addMembersBuilder().setNode(name));
            out.onNext(view.build());
            out.onCompleted();
        }
    }

    int port() {
        return server.getPort();
    }

    private String[] words(String line) {
        return Stream.of(line.strip().split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);
    }

    Run run(int exitCode, String line) {
        Run run = Run.of(words(line + " -t 60s -e 127.0.0.1:" + port()));
        assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }

    /** Runs a command with the certificate of the node; its output. */
    String manage(String line) {
        return run(0, line + " --certs ~/n1").out().strip();
    }

    Channel connect(String certificates, String token) throws IOException {
        return connect(ChannelSecurity.of(CertificateFolder.read(folder.resolve(certificates)), token));
    }

    Channel connect(ChannelSecurity credentials) {
        Channels channels = new Channels(credentials);
        opened.add(channels);
        return channels.to(Endpoint.parse("127.0.0.1:" + port()));
    }

    /** The caller, or the reason of the refusal. */
    static String whoAmI(Channel channel) throws IOException {
        try {
            return SecurityServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(PATIENCE)
                    .whoAmI(WhoAmIRequest.getDefaultInstance())
                    .getCaller();
        } catch (StatusRuntimeException refusal) {
            com.google.rpc.Status status = Objects.requireNonNull(StatusProto.fromThrowable(refusal));
            return status.getDetailsCount() == 0
                    ? refusal.getStatus().getCode().name()
                    : status.getDetails(0).unpack(ErrorInfo.class).getReason();
        }
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - end).as(what).isNegative();
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
        }
    }

    @Override
    public void close() {
        opened.forEach(Channels::close);
        server.shutdownNow();
        security.close();
        scheduler.close();
        var _ = loop.shutdownGracefully(100, 2000, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
