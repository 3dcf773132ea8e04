package io.dotkv.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of a folder of certificates. The file names are those of a TLS secret of Kubernetes.
 *
 * @param roots the trusted authorities
 * @param chain the own certificate and its intermediate issuers; empty for a client that has a token
 */
public record CertificateFolder(List<X509Certificate> roots, List<X509Certificate> chain, Optional<PrivateKey> key) {
    public static final String ROOTS = "ca.crt";
    public static final String CERTIFICATE = "tls.crt";
    public static final String KEY = "tls.key";
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** BoringSSL, on which gRPC runs, accepts no signatures of other curves. The key of an authority may have them. */
    private static final List<Integer> CURVE_BITS = List.of(256, 384);

    public static CertificateFolder read(Path folder) throws IOException {
        List<X509Certificate> roots = PemReader.certificates(folder.resolve(ROOTS));
        if (Files.notExists(folder.resolve(CERTIFICATE))) {
            return new CertificateFolder(roots, List.of(), Optional.empty());
        }
        List<X509Certificate> chain = PemReader.certificates(folder.resolve(CERTIFICATE));
        if (chain.get(0).getPublicKey() instanceof ECPublicKey curve
                && !CURVE_BITS.contains(curve.getParams().getOrder().bitLength())) {
            throw new IOException(folder.resolve(CERTIFICATE)
                    + " has a key on a curve that gRPC does not offer in its handshakes; use P-256, P-384 or RSA");
        }
        return new CertificateFolder(roots, chain, Optional.of(PemReader.key(folder.resolve(KEY), chain.get(0))));
    }

    /** The content of the files, to tell whether they have changed. */
    public static String texts(Path folder) throws IOException {
        String roots = PemReader.read(folder.resolve(ROOTS));
        return Files.notExists(folder.resolve(CERTIFICATE))
                ? roots
                : roots + PemReader.read(folder.resolve(CERTIFICATE)) + PemReader.read(folder.resolve(KEY));
    }

    /** Accepts the nodes of the cluster of the own certificate, or without one those of any cluster. */
    public X509ExtendedTrustManager serverCheck(boolean checksHost) throws IOException {
        Optional<String> cluster =
                chain.stream().findFirst().flatMap(CertificateName::of).map(CertificateName::cluster);
        return new ServerCheck(trust(), cluster, checksHost);
    }

    public X509ExtendedTrustManager trust() throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate root : roots) {
                store.setCertificateEntry(Integer.toString(store.size()), root);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates in " + ROOTS + " cannot be used", e);
        }
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "a folder of certificates";
    }
}
