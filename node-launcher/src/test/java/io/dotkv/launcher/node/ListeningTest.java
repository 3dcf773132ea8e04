package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.Channels;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.net.HostPort;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.CallObservers;
import io.dotkv.server.EventLoops;
import io.dotkv.server.NodeServer;
import io.dotkv.server.PeerChannels;
import io.dotkv.server.ServerSettings;
import io.dotkv.server.WireCompression;
import io.dotkv.server.limits.MemoryPlan;
import io.dotkv.wire.identity.Identification;
import io.grpc.Channel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a node listens, against what other nodes and clients call it by. */
@Tag("integration")
class ListeningTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1",
        "127.0.0.1, localhost",
        "localhost, 127.0.0.1",
        "localhost, localhost",
        "[::1], [::1]",
        "[::1], [0:0:0:0:0:0:0:1]",
        "0.0.0.0, 127.0.0.1",
        "0.0.0.0, localhost",
        "[::], [::1]",
        "[::], 127.0.0.1",
        "[::], localhost",
        "*, [::1]",
        "*, 127.0.0.1",
        "*, localhost"
    })
    void nodesAndClientsReachANodeAtEveryAddressThatItListensOn(String listen, String called, @TempDir Path data)
            throws Exception {
        assumeTrue(!(listen + called).contains("[") || hasIpv6(), "this machine has no IPv6");
        EventLoops loops = new EventLoops(1);
        HostPort own = HostPort.parse(listen + ":0");
        NodeSecurity security =
                NodeSecurity.open(new SecurityOptions().settings("n1", HostPort.parse("127.0.0.1:0")), data, 1 << 20);
        NodeServer server = new NodeServer(
                new ServerSettings(
                        own.socketAddress(),
                        WireCompression.NONE,
                        new MemoryPlan(0, 0, 0, 0, 64L << 20),
                        new ClientMemory(0, 0),
                        () -> 0),
                loops,
                security,
                List.of(),
                new CallObservers(List.of(), List.of()));
        server.start();
        server.setServing(true);
        try (PeerChannels peers = new PeerChannels(loops, WireCompression.NONE, security);
                Channels clients = new Channels()) {
            String address = called + ":" + server.port();
            assertThat(health(peers.to(NodeIdentity.UNKNOWN, address, Identification.BY_HEADERS)))
                    .isEqualTo(ServingStatus.SERVING);
            assertThat(health(clients.to(Endpoint.parse(address)))).isEqualTo(ServingStatus.SERVING);
            assertThat(Endpoint.parse(address)).hasToString(address);
        } finally {
            server.stop(0);
            loops.close();
        }
    }

    private static boolean hasIpv6() {
        try (ServerSocket _ = new ServerSocket(0, 1, InetAddress.ofLiteral("::1"))) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static ServingStatus health(Channel channel) {
        return HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }
}
