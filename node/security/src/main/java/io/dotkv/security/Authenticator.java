package io.dotkv.security;

import com.google.common.base.Splitter;
import com.google.common.collect.MapMaker;
import com.google.rpc.Code;
import io.dotkv.net.CertificateName;
import io.dotkv.net.Passwords;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.Secrets;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the caller by its token or password or, without one, by the certificate of its connection. Any thread. */
final class Authenticator {
    static final Metadata.Key<String> HEADER = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]*\\.[\\w-]*\\.[\\w-]*");

    private final String cluster;
    private final Revocations revoked;
    private final PolicyRegister register;
    private final Optional<PasswordCheck> passwords;
    private final Optional<JwtVerifier> jwt;
    private final String jwtUserPrefix;
    private final Map<X509Certificate, Optional<CertificateName>> names =
            new MapMaker().weakKeys().makeMap();

    Authenticator(
            String cluster,
            PolicyRegister register,
            Optional<JwtVerifier> jwt,
            String jwtUserPrefix,
            Revocations revoked,
            Optional<PasswordCheck> passwords) {
        this.passwords = passwords;
        this.revoked = revoked;
        this.cluster = cluster;
        this.register = register;
        this.jwt = jwt;
        this.jwtUserPrefix = jwtUserPrefix;
    }

    /** The caller with its current roles, or a {@link DeniedException} if its credentials are not valid. */
    Caller identify(OpenConnection connection, @Nullable String authorization) {
        if (authorization == null) {
            return connection.chain().presented().isEmpty() ? Caller.ANONYMOUS : ofCertificate(connection);
        } else if (authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return ofSecret(connection, authorization.substring(BEARER.length()));
        } else if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            throw malformed();
        } else if (isOfNode(connection)) {
            // A node also sends its password over TLS, for as long as it may meet peers without certificates.
            return ofCertificate(connection);
        }
        List<String> pair = Splitter.on(':').limit(2).splitToList(decoded(authorization.substring(BASIC.length())));
        if (pair.size() < 2) {
            throw malformed();
        }
        Caller caller = ofSecret(connection, pair.getLast());
        if (!List.of("", Passwords.USER, caller.user().getName()).contains(pair.getFirst())) {
            throw refused("INVALID_TOKEN", "The token or password is of another user.");
        }
        return caller;
    }

    private static String decoded(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64.strip()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw malformed();
        }
    }

    private static DeniedException malformed() {
        return refused(
                "INVALID_TOKEN",
                "The header authorization has the form \"Bearer TOKEN\", or that of the scheme Basic.");
    }

    private boolean isOfNode(OpenConnection connection) {
        List<X509Certificate> chain = connection.chain().presented();
        return !chain.isEmpty()
                && names.computeIfAbsent(chain.getFirst(), CertificateName::of)
                        .filter(CertificateName::isNode)
                        .isPresent();
    }

    private Caller ofSecret(OpenConnection connection, String secret) {
        String token = secret.strip();
        boolean isJwt = jwt.isPresent() && JWT.matcher(token).matches();
        if (passwords.isPresent() && !isJwt && !knows(token)) {
            if (passwords.get().admits(connection, secret)) {
                return Caller.WITH_PASSWORD;
            } else if (!token.startsWith(Secrets.PREFIX)) {
                var _ = connection.mayTryToken();
                throw refused("INVALID_TOKEN", "The password is wrong.");
            }
        }
        // Refuses before an attempt is counted.
        var _ = register.current();
        if (!connection.mayTryToken()) {
            throw refused("INVALID_TOKEN", "This connection has sent too many tokens that were not valid.");
        }
        return ofToken(token, System.currentTimeMillis());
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
