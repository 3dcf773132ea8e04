package io.dotkv.tls;

import io.dotkv.net.CertificateFolder;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificates of a node, as a {@link CertificateFolder} has them, and the TLS contexts that are made of them.
 *
 * @param roots the trusted authorities
 * @param chain the own certificate and its intermediate issuers; empty for a client that has a token
 */
public record TlsFiles(List<X509Certificate> roots, List<X509Certificate> chain, Optional<PrivateKey> key) {
    public static final String ROOTS = CertificateFolder.ROOTS;
    public static final String CERTIFICATE = CertificateFolder.CERTIFICATE;
    public static final String KEY = CertificateFolder.KEY;

    /** How long before its expiry a certificate is warned of. */
    public static final Duration WARNING = Duration.ofDays(30);

    public static final List<String> PROTOCOLS = CertificateFolder.PROTOCOLS;

    /** Only suites with forward secrecy and authenticated encryption. */
    public static final List<String> SUITES = Http2SecurityUtil.CIPHERS;

    private static final AttributeKey<TlsFiles> SOURCE = AttributeKey.valueOf("dotkv-tls-files");

    public static TlsFiles read(Path folder) throws IOException {
        CertificateFolder files = CertificateFolder.read(folder);
        return new TlsFiles(files.roots(), files.chain(), files.key());
    }

    /** Writes a folder. Roots that it has stay trusted, so that an authority can be replaced step by step. */
    public static void write(Path folder, String roots, String certificate, PrivateKey key) throws IOException {
        String before = Files.exists(folder.resolve(ROOTS)) ? PemReader.read(folder.resolve(ROOTS)) : "";
        PemFiles.write(folder.resolve(ROOTS), before.contains(roots) ? before : roots + before);
        PemFiles.write(folder.resolve(KEY), PemFiles.text(key));
        PemFiles.write(folder.resolve(CERTIFICATE), certificate);
    }

    /** The chain of the other side, with the authorities that the context of the handshake trusts. */
    public static CertificateChain peerOf(SslContext context, SSLSession session) {
        try {
            return CertificateChain.of(
                    Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList(),
                    context.attributes().attr(SOURCE).get());
        } catch (SSLPeerUnverifiedException none) {
            return CertificateChain.NONE;
        }
    }

    /** Whether a handshake would accept this chain now. */
    boolean trusts(List<X509Certificate> other) {
        try {
            trust().checkClientTrusted(other.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException | IOException refused) {
            return false;
        }
    }

    Optional<CertificateName> name() {
        return chain.stream().findFirst().flatMap(CertificateName::of);
    }

    /** When the own certificate or one of its issuers expires. */
    Instant expiresAt() {
        Optional<Instant> ofRoot = roots.stream()
                .filter(root ->
                        root.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal()))
                .map(root -> root.getNotAfter().toInstant())
                .max(Comparator.naturalOrder());
        return Stream.concat(chain.stream().map(each -> each.getNotAfter().toInstant()), ofRoot.stream())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** For connections between nodes. These reach their seeds by IP address, so only the URI name counts. */
    SslContext peerContext() throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().trustManager(files().serverCheck(false));
        key.ifPresent(own -> builder.keyManager(own, chain));
        return build(builder);
    }

    /** For the port of a node. Clients with a token need no certificate. */
    SslContext serverContext() throws IOException {
        return build(SslContextBuilder.forServer(key.orElseThrow(), chain)
                .trustManager(trust())
                .clientAuth(ClientAuth.OPTIONAL));
    }

    /** For a port that speaks HTTP/1.1. */
    SslContext httpContext() throws IOException {
        return SslContextBuilder.forServer(key.orElseThrow(), chain)
                .protocols(PROTOCOLS)
                .ciphers(SUITES, SupportedCipherSuiteFilter.INSTANCE)
                .build();
    }

    private SslContext build(SslContextBuilder builder) throws IOException {
        SslContext context = GrpcSslContexts.configure(builder)
                .protocols(PROTOCOLS)
                .ciphers(SUITES, SupportedCipherSuiteFilter.INSTANCE)
                .build();
        context.attributes().attr(SOURCE).set(this);
        return context;
    }

    X509ExtendedTrustManager trust() throws IOException {
        return files().trust();
    }

    private CertificateFolder files() {
        return new CertificateFolder(roots, chain, key);
    }

    @Override
    public String toString() {
        return "certificates of " + name();
    }
}
