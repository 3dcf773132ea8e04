package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.wire.identity.Identification;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node answers on its port to programs that do not speak HTTP/2. */
@Tag("integration")
class StrangersTest {
    private final EventLoops loops = new EventLoops(1);
    private final NodeServer server = OpenGuard.server(loops, WireCompression.NONE);

    @BeforeEach
    void start() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.stop(0);
        loops.close();
    }

    private HttpResponse<String> http(String method, String path) throws Exception {
        try (HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(20))
                .build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .timeout(Duration.ofSeconds(20))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    /** All that comes back until the node closes. */
    private byte[] answerTo(byte[]... pieces) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(20_000);
            socket.setTcpNoDelay(true);
            for (byte[] piece : pieces) {
                socket.getOutputStream().write(piece);
                socket.getOutputStream().flush();
            }
            return socket.getInputStream().readAllBytes();
        }
    }

    private void assertServesGrpc() throws Exception {
        try (PeerChannels channels = new PeerChannels(loops, WireCompression.NONE, new OpenGuard())) {
            ServingStatus status = HealthGrpc.newBlockingStub(
                            channels.to(NodeIdentity.UNKNOWN, "127.0.0.1:" + server.port(), Identification.BY_HEADERS))
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance())
                    .getStatus();
            assertThat(status).isEqualTo(ServingStatus.NOT_SERVING);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST", "DELETE"})
    void aRequestThatNoRouteTakesIsToldWhatThePortSpeaks(String method) throws Exception {
        HttpResponse<String> response = http(method, "/");
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("speaks gRPC", "grpcurl -plaintext");
    }

    @Test
    void healthWithALimitNeedsAKnownLagWithinIt() throws Exception {
        server.setServing(true);
        assertThat(http("GET", "/health?max_lag=5s").body())
                .isEqualTo("LAGGING\nThe lag of this region is not known.\n");
        server.followLag(() -> OptionalLong.of(3_000_000_000L));
        assertThat(http("GET", "/health?max_lag=5s").statusCode()).isEqualTo(200);
        assertThat(http("GET", "/health?max_lag=2500ms").statusCode()).isEqualTo(503);
        assertThat(http("GET", "/health").statusCode()).isEqualTo(200);
        for (String query : List.of("max_lag=", "max_lag=0", "max_lag=-1s", "max_lag=soon", "maxlag=5s")) {
            assertThat(http("GET", "/health?" + query).statusCode()).as(query).isEqualTo(400);
        }
        server.leaveService();
        assertThat(http("GET", "/health?max_lag=5s").body()).isEqualTo("NOT_SERVING\n");
    }

    @Test
    void healthIsAnsweredToHttp1() throws Exception {
        assertThat(http("GET", "/health").statusCode()).isEqualTo(503);
        server.setServing(true);
        HttpResponse<String> response = http("GET", "/health");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("SERVING\n");
        assertThat(http("HEAD", "/health").statusCode()).isEqualTo(200);
        server.leaveService();
        assertThat(http("GET", "/health").statusCode()).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET /health\n", "GET /health HTTP/1.0\n\n", "GET /health HTTP/1.1\r\nnot a header\r\n\r\n"})
    void aProbeThatIsWrittenByHandIsAnswered(String request) throws Exception {
        assertThat(answerTo(bytes(request)))
                .asString()
                .startsWith("HTTP/1.1 503 ")
                .endsWith("\r\n\r\nNOT_SERVING\n");
    }

    @Test
    void theAnswerToHeadHasNoBody() throws Exception {
        assertThat(answerTo(bytes("HEAD /health HTTP/1.1\r\n\r\n")))
                .asString()
                .containsIgnoringCase("content-length: 12")
                .endsWith("\r\n\r\n");
    }

    @Test
    void anythingElseIsClosedWithoutAnAnswerAndGrpcGoesOn() throws Exception {
        assertThat(answerTo(new byte[] {0x16, 3, 1, 0, (byte) 200, 1})).isEmpty();
        assertThat(answerTo("SSH-2.0-probe\r\n".getBytes(StandardCharsets.US_ASCII)))
                .isEmpty();
        assertThat(answerTo(new byte[] {0, 1, 2})).isEmpty();
        assertServesGrpc();
    }

    @Test
    void whatComesInPiecesIsReadAsAWhole() throws Exception {
        assertThat(new String(answerTo(bytes("G"), bytes("ET / HTT"), bytes("P/1.0\r\n\r\n")), StandardCharsets.UTF_8))
                .startsWith("HTTP/1.1 404 ");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(20_000);
            socket.setTcpNoDelay(true);
            for (String piece : List.of("PRI * HT", "TP/2.0\r\n\r\nSM\r", "\n\r\n")) {
                socket.getOutputStream().write(bytes(piece));
            }
            byte[] header = socket.getInputStream().readNBytes(9);
            assertThat(header[3]).as("the first frame is SETTINGS").isEqualTo((byte) 4);
        }
    }

    @Test
    void aStreamOfHttp2IsAnsweredAndThenClosedAlsoIfItsRequestNeverEnds() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(20_000);
            // The preface, SETTINGS, and HEADERS of GET http /health without END_STREAM.
            socket.getOutputStream()
                    .write(("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                    + "\0\0\13\1\4\0\0\0\1\202\206\4\7/health")
                            .getBytes(StandardCharsets.ISO_8859_1));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            Map<Integer, byte[]> frames = new HashMap<>();
            while (!frames.containsKey((int) Http2FrameTypes.RST_STREAM)) {
                int lengthAndType = in.readInt();
                in.skipNBytes(5);
                frames.put(lengthAndType & 0xff, in.readNBytes(lengthAndType >>> 8));
            }
            assertThat(frames.get((int) Http2FrameTypes.DATA)).asString().isEqualTo("NOT_SERVING\n");
            assertThat(frames.get((int) Http2FrameTypes.RST_STREAM))
                    .as("NO_ERROR")
                    .containsOnly(0);
        }
        assertServesGrpc();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
