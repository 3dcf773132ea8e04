package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Ports;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.EmbeddedNode;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.telemetry.metrics.DocumentedMetric;
import io.dotkv.tls.TlsFiles;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A process of the program that serves on a port, with a client. */
final class RunningNode implements AutoCloseable {
    /** Lets requests succeed on a busy machine. The soak has an idle one. */
    private static final List<String> LONG_DEADLINE = Program.SOAK ? List.of() : List.of("--default-deadline-ms=30000");

    private final String name;
    private final int port;
    private final Path log;
    private final List<String> arguments;
    private ManagedChannel channel;
    private List<String> credentials = List.of();
    private SocketFactory sockets = SocketFactory.getDefault();
    private int redisPort;
    private List<String> launcher = List.of();
    private List<String> claimedProcessors = List.of();
    private @Nullable Process process;
    private @Nullable EmbeddedNode embedded;

    RunningNode(String name, int port, Path folder, String... options) {
        this.name = name;
        this.port = port;
        this.log = folder.resolve(name + ".log");
        List<String> all = new ArrayList<>(List.of("node", "--name", name, "--listen", "localhost:" + port));
        all.addAll(List.of("--data", folder.resolve(name).toString()));
        all.addAll(List.of("--parent-pid", Long.toString(ProcessHandle.current().pid())));
        all.addAll(LONG_DEADLINE);
        all.addAll(List.of(options));
        this.arguments = all;
        this.channel = channelTo(port).usePlaintext().build();
    }

    private static NettyChannelBuilder channelTo(int port) {
        return NettyChannelBuilder.forAddress("localhost", port).maxInboundMessageSize(64 << 20);
    }

    /** From now on it starts with the first certificates, and its clients use the second. */
    RunningNode secured(Path certs, Path certsOfClients) {
        try {
            TlsFiles files = TlsFiles.read(certsOfClients);
            SslContextBuilder tls = SslContextBuilder.forClient()
                    .trustManager(files.roots())
                    .keyManager(files.key().orElseThrow(), files.chain());
            sockets = ((JdkSslContext) tls.sslProvider(SslProvider.JDK).build())
                    .context()
                    .getSocketFactory();
            channel.shutdownNow();
            channel = channelTo(port)
                    .sslContext(GrpcSslContexts.configure(tls).build())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        credentials = List.of("--certs", certs.toString());
        arguments.addAll(credentials);
        return this;
    }

    /** From now on it starts with these options, too. */
    RunningNode with(String... options) {
        arguments.addAll(List.of(options));
        return this;
    }

    /** From now on it gives up a request as soon as the node of a user does, as a drill needs it. */
    RunningNode withDefaultDeadline() {
        arguments.removeAll(LONG_DEADLINE);
        return this;
    }

    /** From now on it starts with a Redis port. */
    RunningNode withRedis() {
        redisPort = freePort();
        arguments.addAll(List.of("--redis", "127.0.0.1:" + redisPort));
        return this;
    }

    /** A new connection to its Redis port, on which nothing has been sent. */
    RespClient connectRedis() throws IOException {
        Socket socket = sockets.createSocket("127.0.0.1", redisPort);
        try {
            RespClient client = new RespClient(socket);
            if (socket instanceof SSLSocket secured) {
                secured.startHandshake();
            }
            return client;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Runs a command against it, which must succeed; what it wrote. */
    String command(String... words) {
        return Calls.command(
                endpoint(),
                Stream.concat(Stream.of(words), credentials.stream()).toArray(String[]::new));
    }

    static int freePort() {
        return Ports.free(1);
    }

    /** From now on it starts through this command, such as {@code env NAME=value}. */
    RunningNode through(String... command) {
        launcher = List.of(command);
        return this;
    }

    /** From now on it starts as a release: a shell replaces the start script of this build with that of the release. */
    RunningNode ofRelease(String startScript) {
        return through(
                "bash",
                "-c",
                "shift && exec \"$0\" \"$@\"",
                Path.of(startScript).toAbsolutePath().toString());
    }

    /**
     * From now on it works as on a machine with so many processors, with a shard for every two. The property {@code
     * dotkv.cores} takes precedence.
     *
     * @param optimizes false if it does without Java's optimizing compiler also in the soak
     */
    RunningNode withProcessors(int count, boolean optimizes) {
        String options = "-XX:ActiveProcessorCount=" + count + (optimizes ? "" : " -XX:TieredStopAtLevel=1")
                + " $DOTKV_JAVA_OPTS";
        claimedProcessors = List.of("bash", "-c", "DOTKV_JAVA_OPTS=\"" + options + "\" exec \"$@\"", "bash");
        return this;
    }

    String name() {
        return name;
    }

    int port() {
        return port;
    }

    String endpoint() {
        return "localhost:" + port;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Starts it with further options, this once. */
    RunningNode startWith(String... more) {
        process = Program.start(
                Stream.concat(claimedProcessors.stream(), launcher.stream()).toList(),
                log,
                log,
                Stream.concat(arguments.stream(), Stream.of(more)).toArray(String[]::new));
        return this;
    }

    /** Saves the seconds that a process needs to start. Such a node has no log file, and can only be closed. */
    RunningNode startInThisJvm(String... more) {
        try {
            embedded = EmbeddedNode.start(
                    Stream.concat(arguments.stream().skip(1), Stream.of(more)).toList(), address -> address);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RunningNode start() {
        return startWith();
    }

    /** Starts it so that it may open only so many files at a time. */
    RunningNode startWithFiles(int files) {
        return through("bash", "-c", "ulimit -n " + files + " && exec \"$@\"", "bash")
                .start();
    }

    RunningNode awaitServing() {
        try {
            Calls.await("it serves", () -> !isAlive() || serves());
            assertThat(isAlive()).as("it runs").isTrue();
        } catch (AssertionError failure) {
            throw new AssertionError(name + " does not serve; its log ends with\n" + logTail(), failure);
        }
        return this;
    }

    boolean serves() {
        try {
            channel.resetConnectBackoff();
            return HealthGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus()
                    == ServingStatus.SERVING;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    boolean hasBoot() {
        return storage().describe(DescribeRequest.getDefaultInstance()).getBoot() > 0;
    }

    /** A member as this node sees it; an empty one when it knows none of that name. */
    Member sees(String member) {
        return cluster().getCluster(GetClusterRequest.getDefaultInstance()).getMembersList().stream()
                .filter(seen -> seen.getNode().equals(member))
                .findFirst()
                .orElse(Member.getDefaultInstance());
    }

    boolean sees(String member, Health health) {
        return sees(member).getHealth() == health;
    }

    /** Whether another process has answered it in the place of this member. */
    boolean hasMetStrangerAs(String member) {
        return cluster().getCluster(GetClusterRequest.getDefaultInstance()).getMismatchesList().stream()
                .anyMatch(mismatch -> mismatch.getNode().equals(member));
    }

    /** SIGKILL. */
    void kill() {
        Process running = running();
        running.destroyForcibly();
        var _ = Program.waitFor(running);
    }

    /** SIGTERM; the exit code. */
    int stop() {
        Process running = running();
        running.destroy();
        return Program.waitFor(running);
    }

    /** Waits until it has ended by itself; the exit code. */
    int awaitEnd() {
        return Program.waitFor(running());
    }

    /** SIGSTOP. */
    void pause() {
        Program.signal(running(), "STOP");
    }

    /** SIGCONT. */
    void resume() {
        Program.signal(running(), "CONT");
    }

    long pid() {
        return running().pid();
    }

    boolean isAlive() {
        return embedded != null ? embedded.failure().isEmpty() : process != null && process.isAlive();
    }

    List<String> logLines() {
        try {
            return Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The page of metrics of a node that was started with {@code --metrics}. */
    String metrics() {
        String url = DocumentedMetric.matches("has metrics at (\\S+)", String.join("\n", logLines()))
                .getLast();
        try {
            URLConnection connection = URI.create(url).toURL().openConnection();
            if (connection instanceof HttpsURLConnection secured) {
                secured.setSSLSocketFactory((SSLSocketFactory) sockets);
            }
            try (InputStream in = connection.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String logTail() {
        return Program.tail(log);
    }

    private Process running() {
        Process running = process;
        if (running == null) {
            throw new IllegalStateException(name + " was not started");
        }
        return running;
    }

    ReplicationServiceGrpc.ReplicationServiceBlockingStub replication() {
        return ReplicationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    StorageServiceGrpc.StorageServiceBlockingStub storage() {
        return StorageServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        if (embedded != null) {
            embedded.close();
        } else if (isAlive()) {
            kill();
        }
    }
}
