package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.process.Readiness;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.kernel.testkit.Until;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line's connections on a busy machine, and to a node that was down. */
@Tag("integration")
class ChannelsTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private volatile long patienceSeconds;
    private final Server server = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
            .addService(new HealthGrpc.HealthImplBase() {
                @Override
                public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> answers) {
                    patienceSeconds = Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS);
                    answers.onNext(HealthCheckResponse.newBuilder()
                            .setStatus(HealthCheckResponse.ServingStatus.SERVING)
                            .build());
                    answers.onCompleted();
                }
            })
            .build()
            .start();

    ChannelsTest() throws IOException {}

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private static DotKv clientOf(int port) {
        return Connection.open(
                Connection.to(List.of(new Endpoint("127.0.0.1", port)), Duration.ofMinutes(1), Credentials.NONE));
    }

    private static void check(DotKv client) {
        var _ = client.admin().node(client.endpoints().getFirst()).health();
    }

    /** With gRPC's own pauses, the twentieth attempt would come after twenty minutes. */
    @Test
    void callsTryToConnectHoweverOftenThatHasFailed() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        try (ServerSocket hangingUp = new ServerSocket(0, 1, LOOPBACK);
                DotKv client = clientOf(hangingUp.getLocalPort())) {
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    while (true) {
                        hangingUp.accept().close();
                        attempts.incrementAndGet();
                    }
                } catch (IOException closed) {
                    // The test has ended.
                }
            });
            Until.isTrue("twenty attempts", () -> {
                assertThatThrownBy(() -> check(client)).isInstanceOf(NotAppliedException.class);
                return attempts.get() >= 20;
            });
        }
    }

    @Test
    void aStartingNodeHasTimeToAnswer() {
        assertThat(Readiness.serves(new Endpoint("127.0.0.1", server.getPort())))
                .isTrue();
        assertThat(patienceSeconds).isGreaterThan(5);
    }

    @Test
    void mostOfTheStartOfAProcessComesBeforeTheTimeOfItsFirstCall() throws Exception {
        Process fresh = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        FirstCall.class.getName(),
                        Integer.toString(server.getPort()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        List<Long> classes = fresh.inputReader().lines().map(Long::valueOf).toList();
        System.out.println("classes loaded before and in the first call: " + classes);
        assertThat(classes.get(1)).isLessThan(classes.get(0) / 6);
    }

    /** Prints how many classes a client loads before its first call, and in it. */
    static final class FirstCall {
        private FirstCall() {}

        public static void main(String[] port) {
            ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
            long atStart = classes.getTotalLoadedClassCount();
            try (DotKv client = clientOf(Integer.parseInt(port[0]))) {
                long before = classes.getTotalLoadedClassCount();
                check(client);
                long inCall = classes.getTotalLoadedClassCount() - before;
                System.out.println(before - atStart);
                System.out.println(inCall);
            }
        }
    }
}
