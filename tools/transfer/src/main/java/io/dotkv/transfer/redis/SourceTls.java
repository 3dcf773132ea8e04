package io.dotkv.transfer.redis;

import io.dotkv.cli.api.UsageException;
import io.dotkv.net.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for TLS to the source. */
final class SourceTls {

    @Option(
            names = "--source-ca",
            paramLabel = "FILE",
            description = "PEM certificates that the source's must be signed by. Default: those that Java trusts.")
    private @Nullable Path authorities;

    @Option(names = "--source-cert", paramLabel = "FILE", description = "PEM client certificate for the source.")
    private @Nullable Path certificate;

    @Option(names = "--source-key", paramLabel = "FILE", description = "PEM key of --source-cert.")
    private @Nullable Path key;

    /** Null for a URL without TLS. */
    @Nullable
    SSLSocketFactory socketsFor(SourceUrl url) {
        UsageException.refuse(
                (certificate == null) != (key == null), "--source-cert and --source-key are given together");
        if (!url.isTls()) {
            UsageException.refuse(
                    authorities != null || certificate != null, "the options for TLS need a URL with rediss://");
            return null;
        }
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own(), trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new UsageException("the files for TLS to the source cannot be used: " + e.getMessage());
        }
    }

    private @Nullable KeyStore trusted() throws IOException, GeneralSecurityException {
        if (authorities == null) {
            return null;
        }
        KeyStore store = emptyStore();
        for (X509Certificate authority : PemReader.certificates(authorities)) {
            store.setCertificateEntry(Integer.toString(store.size()), authority);
        }
        return store;
    }

    private KeyManager @Nullable [] own() throws IOException, GeneralSecurityException {
        if (certificate == null || key == null) {
            return null;
        }
        List<X509Certificate> chain = PemReader.certificates(certificate);
        char[] none = {};
        KeyStore store = emptyStore();
        store.setKeyEntry("own", PemReader.key(key, chain.getFirst()), none, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, none);
        return keys.getKeyManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
