package io.dotkv.security;

import com.google.common.collect.MapMaker;
import com.google.rpc.Code;
import io.dotkv.net.CertificateName;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.DeniedException;
import io.grpc.Metadata;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the caller by its token or, without one, by the certificate of its connection. Any thread. */
final class Authenticator {
    static final Metadata.Key<String> HEADER = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private final String cluster;
    private final Revocations revoked;
    private final PolicyRegister register;
    private final Optional<JwtVerifier> jwt;
    private final String jwtUserPrefix;
    private final Map<X509Certificate, Optional<CertificateName>> names =
            new MapMaker().weakKeys().makeMap();

    Authenticator(
            String cluster,
            PolicyRegister register,
            Optional<JwtVerifier> jwt,
            String jwtUserPrefix,
            Revocations revoked) {
        this.revoked = revoked;
        this.cluster = cluster;
        this.register = register;
        this.jwt = jwt;
        this.jwtUserPrefix = jwtUserPrefix;
    }

    /** The caller with its current roles, or a {@link DeniedException} if its credentials are not valid. */
    Caller identify(OpenConnection connection, @Nullable String authorization) {
        if (authorization != null) {
            // Refuses before an attempt is counted.
            var _ = register.current();
            if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
                throw refused("INVALID_TOKEN", "The header authorization has the form \"Bearer TOKEN\".");
            }
            if (!connection.mayTryToken()) {
                throw refused("INVALID_TOKEN", "This connection has sent too many tokens that were not valid.");
            }
            return ofToken(authorization.substring(BEARER.length()).strip(), System.currentTimeMillis());
        }
        return connection.chain().presented().isEmpty() ? Caller.ANONYMOUS : ofCertificate(connection);
    }

    boolean knows(String secret) {
        return register.known().flatMap(policy -> policy.token(secret, 0)).isPresent();
    }

    private Caller ofToken(String secret, long wallMillis) {
        if (jwt.isPresent() && secret.contains(".")) {
            return user(jwtUserPrefix + jwt.get().subject(secret, wallMillis));
        }
        return user(register.current()
                .token(secret, wallMillis)
                .filter(token -> token.getUses() == 0)
                .orElseThrow(() -> refused("INVALID_TOKEN", "The token is unknown, expired or revoked."))
                .getUser());
    }

    private Caller ofCertificate(OpenConnection connection) {
        CertificateChain chain = connection.chain();
        CertificateName name = names.computeIfAbsent(chain.presented().getFirst(), CertificateName::of)
                .filter(each -> each.cluster().equals(cluster))
                .orElseThrow(() -> refused(
                        "WRONG_CLUSTER", "The certificate names no node and no user of cluster " + cluster + "."));
        if (revoked.refuses(chain)) {
            // The client may have a newer one by now.
            connection.leaveSoon();
            throw refused("CERTIFICATE_REVOKED", "The certificate of " + name + ", or its issuer, is revoked.");
        }
        if (chain.isExpired()) {
            connection.leaveSoon();
        }
        if (chain.wasExpired()) {
            throw refused("CERTIFICATE_EXPIRED", "The certificate of " + name + ", or its issuer, has expired.");
        }
        return name.isNode() ? Caller.node(name.name()) : user(name.name());
    }

    Caller user(String name) {
        return new Caller(
                Caller.Kind.USER,
                register.current()
                        .user(name)
                        .orElseThrow(() -> refused(
                                "UNKNOWN_USER",
                                "The cluster has no user " + name + ". An admin adds one with dotkv user create.")));
    }

    private static DeniedException refused(String reason, String sentence) {
        return new DeniedException(Code.UNAUTHENTICATED, reason, sentence);
    }
}
