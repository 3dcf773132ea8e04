package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.dotkv.kernel.testkit.Ports;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A process of the program that serves on a port, with a client. */
final class RunningNode implements AutoCloseable {
    private final String name;
    private final int port;
    private final Path log;
    private final String[] arguments;
    private final ManagedChannel channel;
    private List<String> launcher = List.of();
    private @Nullable Process process;

    RunningNode(String name, int port, Path folder, String... options) {
        this.name = name;
        this.port = port;
        this.log = folder.resolve(name + ".log");
        List<String> all = new ArrayList<>(List.of("node", "--name", name, "--listen", "localhost:" + port));
        all.addAll(List.of("--data", folder.resolve(name).toString()));
        all.addAll(List.of("--parent-pid", Long.toString(ProcessHandle.current().pid())));
        all.addAll(List.of(options));
        this.arguments = all.toArray(new String[0]);
        this.channel = NettyChannelBuilder.forAddress("localhost", port)
                .usePlaintext()
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    static int freePort() {
        return Ports.free(1);
    }

    /** From now on it starts through this command, such as {@code env NAME=value}. */
    RunningNode through(String... command) {
        launcher = List.of(command);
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
        process = Program.start(launcher, log, log, ObjectArrays.concat(arguments, more, String.class));
        return this;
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
        return process != null && process.isAlive();
    }

    List<String> logLines() {
        try {
            return Files.readAllLines(log);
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
        if (isAlive()) {
            kill();
        }
    }
}
