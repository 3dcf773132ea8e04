package io.dotkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.net.CertificateName;
import io.dotkv.net.HostPort;
import io.dotkv.server.EventLoops;
import io.dotkv.server.connection.HttpPort;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.TlsFiles;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MetricsServerTest {
    private static final String SCRAPE = "GET /metrics HTTP/1.1\r\n\r\n";
    private static final Duration LONG = Duration.ofHours(1);

    @AutoClose
    private final EventLoops loops = new EventLoops(1);

    private HttpPort server(Optional<Supplier<SslContext>> tls, Duration lifetime) throws IOException {
        return server(tls, lifetime, () -> "a 1\n".getBytes(StandardCharsets.UTF_8));
    }

    private HttpPort server(Optional<Supplier<SslContext>> tls, Duration lifetime, Supplier<byte[]> text)
            throws IOException {
        return loops.listen(
                new HostPort("127.0.0.1", 0).socketAddress(),
                tls,
                new MetricsRoute(text, (_, _) -> true).responder(),
                lifetime);
    }

    private static Socket connect(HttpPort server) throws IOException {
        return new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port());
    }

    /** All that arrives until the server closes the connection. */
    private static String answer(Socket socket, String request) throws IOException {
        try (socket) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aConnectionGetsOneAnswerAndOnlyAScrapeGetsMetrics() throws IOException {
        try (HttpPort server = server(Optional.empty(), LONG)) {
            assertThat(answer(connect(server), SCRAPE + SCRAPE))
                    .containsOnlyOnce("200 OK")
                    .endsWith("a 1\n");
            assertThat(answer(connect(server), "GET / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404");
            assertThat(answer(connect(server), "PUT /metrics HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 405");
            assertThat(answer(connect(server), "GET /metrics HTTP/1.1\r\nx: " + "y".repeat(9_000)))
                    .startsWith("HTTP/1.1 400");
        }
    }

    @Test
    void idleConnectionsMakeRoomForAScrape() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try (HttpPort server = server(Optional.empty(), LONG)) {
            while (idle.size() < HttpPort.MAX_CONNECTIONS) {
                idle.add(connect(server));
            }

            assertThat(answer(connect(server), SCRAPE)).endsWith("a 1\n");
            assertThat(answer(idle.getFirst(), "")).isEmpty();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void aSlowCollectionHoldsUpNoEventLoopAndReachesAClientThatHasEndedItsSide() throws IOException {
        CompletableFuture<byte[]> text = new CompletableFuture<>();
        try (HttpPort server = server(Optional.empty(), LONG, text::join);
                Socket waiting = connect(server)) {
            waiting.setSoTimeout(30_000);
            waiting.getOutputStream().write(SCRAPE.getBytes(StandardCharsets.UTF_8));
            waiting.shutdownOutput();

            assertThat(answer(connect(server), "GET / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404");
            text.complete("a 1\n".getBytes(StandardCharsets.UTF_8));
            assertThat(waiting.getInputStream())
                    .asString(StandardCharsets.UTF_8)
                    .endsWith("a 1\n");
        }
    }

    @Test
    void aSilentConnectionIsClosed() throws IOException {
        try (HttpPort server = server(Optional.empty(), Duration.ofMillis(50))) {
            assertThat(answer(connect(server), "")).isEmpty();
        }
    }

    @Test
    void aPortInUseIsExplained() throws IOException {
        try (HttpPort first = server(Optional.empty(), LONG)) {
            assertThatThrownBy(() -> new MetricsExporters(
                            Optional.of(new HostPort("127.0.0.1", first.port())),
                            Optional.empty(),
                            "n1",
                            loops,
                            Optional.empty(),
                            (_, _) -> true))
                    .hasMessageContainingAll("127.0.0.1:" + first.port() + ": Address", "--metrics");
        }
    }

    @Test
    void withTlsALargePageArrivesWholeAndPlainTextAndWeakSuitesAreRefused(@TempDir Path folder) throws Exception {
        Path ca = folder.resolve("ca");
        CertificateAuthority.create(ca, "test", Duration.ofDays(1));
        KeyPair key = CertificateAuthority.newKey();
        String certificate = new CertificateAuthority(ca)
                .issue(
                        CertificateName.of("test", true, "n1"),
                        List.of("localhost"),
                        key.getPublic(),
                        Duration.ofDays(1));
        TlsFiles.write(
                folder.resolve("n1"), Files.readString(ca.resolve(TlsFiles.ROOTS)), certificate, key.getPrivate());
        NodeCertificates own = new NodeCertificates(folder.resolve("n1"), _ -> false);
        SSLContext tls = trusting(TlsFiles.read(folder.resolve("n1")));
        String page = "a 1\n".repeat(1 << 20);
        try (HttpPort server = server(Optional.of(own::http), LONG, () -> page.getBytes(StandardCharsets.UTF_8))) {
            assertThat(answer(tls.getSocketFactory().createSocket("127.0.0.1", server.port()), SCRAPE))
                    .hasSizeGreaterThan(page.length())
                    .endsWith("a 1\n");
            assertThat(answer(connect(server), SCRAPE)).doesNotContain("HTTP");
            SSLSocket weak = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", server.port());
            weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"});
            assertThatThrownBy(() -> answer(weak, SCRAPE)).isInstanceOf(IOException.class);
        }
    }

    private static SSLContext trusting(TlsFiles files) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry("root", files.roots().getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
