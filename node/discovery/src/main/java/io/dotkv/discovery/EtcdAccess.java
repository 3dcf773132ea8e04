package io.dotkv.discovery;

import io.dotkv.net.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The credentials for etcd. It holds names of files and no secret. The files are read again after each failure.
 *
 * @param authorities those that etcd's certificate is checked against; without them, those of Java
 */
public record EtcdAccess(Optional<Path> authorities, Optional<ClientCertificate> certificate, Optional<User> user) {
    public static final EtcdAccess NONE = new EtcdAccess(Optional.empty(), Optional.empty(), Optional.empty());

    /** For an etcd that asks for one. */
    public record ClientCertificate(Path chain, Path key) {}

    /** A user of etcd, with the password in the first line of a file. */
    public record User(String name, Path passwordFile) {
        String password() throws IOException {
            return PemReader.read(passwordFile)
                    .lines()
                    .findFirst()
                    .filter(line -> !line.isEmpty())
                    .orElseThrow(() -> new IOException(passwordFile + " has no password in its first line"));
        }
    }

    /** Reads the files. */
    public void check() throws IOException {
        if (authorities.isPresent() || certificate.isPresent()) {
            var _ = tls();
        }
        if (user.isPresent()) {
            var _ = user.get().password();
        }
    }

    SSLContext tls() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys().getKeyManagers(), trust().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates for etcd cannot be used: " + e.getMessage(), e);
        }
    }

    private KeyManagerFactory keys() throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        char[] none = {};
        if (certificate.isPresent()) {
            List<X509Certificate> chain =
                    PemReader.certificates(certificate.get().chain());
            store.setKeyEntry(
                    "own",
                    PemReader.key(certificate.get().key(), chain.getFirst()),
                    none,
                    chain.toArray(X509Certificate[]::new));
        }
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, none);
        return factory;
    }

    private TrustManagerFactory trust() throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (authorities.isPresent()) {
            store = emptyStore();
            for (X509Certificate root : PemReader.certificates(authorities.get())) {
                store.setCertificateEntry(Integer.toString(store.size()), root);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
