package io.dotkv.tls;

import com.google.common.base.Throwables;
import io.dotkv.net.CertificateFolder;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a running node. New connections use the newest valid files; open ones go on.
 *
 * <p>Threading: any thread, but {@link #reload} on one.
 */
public final class NodeCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private final Path folder;
    private final Predicate<CertificateChain> isRevoked;
    private final CertificateName name;
    private volatile Contexts current;
    private String loaded;
    private int failures;
    private Instant warned = Instant.EPOCH;

    private record Contexts(TlsFiles files, SslContext server, SslContext client, SslContext http) {
        CertificateChain chain() {
            return CertificateChain.of(files.chain(), files);
        }
    }

    /** Refuses files that other nodes would refuse. */
    public NodeCertificates(Path folder, Predicate<CertificateChain> isRevoked) throws IOException {
        this.folder = folder;
        this.isRevoked = isRevoked;
        loaded = CertificateFolder.texts(folder);
        name = nameIn(folder);
        current = load();
    }

    /** The node whose certificate is in a folder. */
    public static CertificateName nameIn(Path folder) throws IOException {
        Path file = folder.resolve(TlsFiles.CERTIFICATE);
        return CertificateName.of(PemReader.certificates(file).getFirst())
                .filter(CertificateName::isNode)
                .orElseThrow(() -> new IOException(
                        file + " is not the certificate of a node: it needs the URI name spiffe://CLUSTER/node/NAME"));
    }

    private Contexts load() throws IOException {
        TlsFiles files = TlsFiles.read(folder);
        if (!files.name().equals(Optional.of(name))) {
            throw new IOException("the certificate in " + folder + " is not that of " + name);
        }
        try {
            X509Certificate[] chain = files.chain().toArray(X509Certificate[]::new);
            files.trust().checkClientTrusted(chain, "UNKNOWN");
            files.trust().checkServerTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new IOException(
                    "the certificate in " + folder + " is not valid: "
                            + Throwables.getRootCause(e).getMessage(),
                    e);
        }
        return new Contexts(files, files.serverContext(), files.peerContext(), files.httpContext());
    }

    /** Takes the files if they have changed and are valid, and warns of the expiry once a day. */
    public void reload() {
        try {
            String texts = CertificateFolder.texts(folder);
            if (!texts.equals(loaded)) {
                replace(load());
                loaded = texts;
                LOG.info(
                        "The certificates in {} were reloaded; serial number {}, valid until {}.",
                        folder,
                        serial(),
                        expiresAt());
            }
            failures = 0;
        } catch (IOException e) {
            // The first failure may have seen the new key beside the old certificate.
            if (failures++ % 600 == 1) {
                LOG.warn("This node keeps its former certificates: {}", e.getMessage());
            }
        }
        Instant now = Instant.now();
        if (now.plus(TlsFiles.WARNING).isAfter(expiresAt()) && now.isAfter(warned.plus(Duration.ofDays(1)))) {
            warned = now;
            LOG.warn(
                    "The certificate of this node or its issuer expires at {}. Replace the files in {}.",
                    expiresAt(),
                    folder);
        }
    }

    private void replace(Contexts next) throws IOException {
        if (isRevoked.test(next.chain()) && !isRevoked.test(chain())) {
            throw new IOException("the certificate in " + folder + ", or its issuer, is revoked");
        }
        if (!current.files.trusts(next.files.chain()) && current.files.trusts(current.files.chain())) {
            LOG.warn(
                    "The certificate in {} and its authority have come together. Nodes and clients refuse this node until their ca.crt has that authority too. See docs/operate/security.md.",
                    folder);
        }
        current = next;
    }

    /** The own certificate and its issuers. */
    public CertificateChain chain() {
        return current.chain();
    }

    public CertificateName name() {
        return name;
    }

    public String serial() {
        return CertificateName.serialOf(current.files.chain().getFirst());
    }

    /** When the certificate or one of its issuers expires. */
    public Instant expiresAt() {
        return current.files.expiresAt();
    }

    public SslContext server() {
        return current.server;
    }

    /** For the port of the metrics. */
    public SslContext http() {
        return current.http;
    }

    SslContext client() {
        return current.client;
    }

    boolean isRevoked(CertificateChain peer) {
        return isRevoked.test(peer);
    }
}
