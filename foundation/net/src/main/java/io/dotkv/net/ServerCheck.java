package io.dotkv.net;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Accepts a server if its certificate is valid, and is that of a node of the cluster. */
final class ServerCheck extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager roots;
    private final Optional<String> cluster;
    private final boolean checksHost;

    ServerCheck(X509ExtendedTrustManager roots, Optional<String> cluster, boolean checksHost) {
        this.checksHost = checksHost;
        this.roots = roots;
        this.cluster = cluster;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        roots.checkServerTrusted(chain, type, checksHost ? engine : null);
        if (CertificateName.of(chain[0])
                .filter(name -> name.isNode() && cluster.orElse(name.cluster()).equals(name.cluster()))
                .isEmpty()) {
            throw new CertificateException("its certificate is not that of a node"
                    + cluster.map(" of cluster "::concat).orElse(""));
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        throw unsupported();
    }

    private static CertificateException unsupported() {
        return new CertificateException("only servers of an SSLEngine are checked");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return roots.getAcceptedIssuers();
    }
}
