package io.dotkv.launcher.security;

import com.google.common.collect.MapMaker;
import com.google.rpc.Code;
import io.dotkv.launcher.connection.OpenConnection;
import io.dotkv.launcher.policy.DeniedException;
import io.dotkv.launcher.policy.PolicyRegister;
import io.dotkv.launcher.tls.CertificateName;
import io.grpc.Metadata;
import java.security.cert.X509Certificate;
import java.time.Instant;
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
    private final Map<X509Certificate, Optional<CertificateName>> names =
            new MapMaker().weakKeys().makeMap();

    Authenticator(String cluster, PolicyRegister register, Optional<JwtVerifier> jwt, Revocations revoked) {
        this.revoked = revoked;
        this.cluster = cluster;
        this.register = register;
        this.jwt = jwt;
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
        return connection.chain().isEmpty()
                ? Caller.ANONYMOUS
                : ofCertificate(connection.chain().getFirst(), connection);
    }

    boolean knows(String secret) {
        return register.known().flatMap(policy -> policy.token(secret, 0)).isPresent();
    }

    private Caller ofToken(String secret, long wallMillis) {
        if (jwt.isPresent() && secret.contains(".")) {
            return user(jwt.get().subject(secret, wallMillis));
        }
        return user(register.current()
                .token(secret, wallMillis)
                .filter(token -> token.getUses() == 0)
                .orElseThrow(() -> refused("INVALID_TOKEN", "The token is unknown, expired or revoked."))
                .getUser());
    }

    private Caller ofCertificate(X509Certificate certificate, OpenConnection connection) {
        CertificateName name = names.computeIfAbsent(certificate, CertificateName::of)
                .filter(each -> each.cluster().equals(cluster))
                .orElseThrow(() -> refused(
                        "WRONG_CLUSTER", "The certificate names no node and no user of cluster " + cluster + "."));
        if (connection.chain().stream().anyMatch(revoked::contains)) {
            // The client may have a newer one by now.
            connection.leaveSoon();
            throw refused("CERTIFICATE_REVOKED", "The certificate of " + name + ", or its issuer, is revoked.");
        }
        if (name.isNode()) {
            return Caller.node(name.name());
        }
        if (certificate.getNotAfter().toInstant().isBefore(Instant.now())) {
            connection.leaveSoon();
        }
        return user(name.name());
    }

    private Caller user(String name) {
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
