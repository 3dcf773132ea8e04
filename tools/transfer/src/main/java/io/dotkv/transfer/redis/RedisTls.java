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

/**
 * The PEM files for TLS to a Redis. Null stands for a file that is not given.
 *
 * @param side what the options and variables call that Redis, such as "source"
 */
public record RedisTls(
        String side,
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {

    /** Null for a URL without TLS. */
    @Nullable
    SSLSocketFactory socketsFor(SourceUrl url) {
        UsageException.refuse(
                (certificate == null) != (key == null),
                "--" + side + "-cert and --" + side + "-key are given together");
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
            throw new UsageException("the files for TLS to the " + side + " cannot be used: " + e.getMessage());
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
