package io.dotkv.security;

import com.google.common.base.Ascii;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import com.google.rpc.Code;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.dotkv.net.PemReader;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the JWTs of one issuer with the public keys in a file. Any thread, but {@link #reload} on one. */
final class JwtVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);
    private static final int CACHED = 10_000;

    /** Media types, whose beginning may be left out (RFC 7515, 4.1.9). Others, such as logout+jwt, grant no access. */
    private static final Pattern TYPES = Pattern.compile("(?i)(application/)?(jwt|at\\+jwt|jose)");

    private final Path file;
    private final String issuer;
    private final String audience;
    private volatile IssuerKeys keys;
    private boolean hasWarned;

    /** @param verified by the hash of the token, since a signature costs more than a request */
    private record IssuerKeys(
            String text, DefaultJWTProcessor<SecurityContext> processor, Cache<String, JWTClaimsSet> verified) {}

    JwtVerifier(Path file, String issuer, String audience) throws IOException {
        this.file = file;
        this.issuer = issuer;
        this.audience = audience;
        keys = parse(PemReader.read(file));
    }

    private IssuerKeys parse(String text) throws IOException {
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        try {
            JWKSet set = JWKSet.parse(text).toPublicJWKSet();
            if (set.isEmpty()) {
                LOG.warn("{} has no public key of a known type (kty), so every JWT is refused.", file);
            }
            processor.setJWSKeySelector(new JWSVerificationKeySelector<>(
                    Sets.union(JWSAlgorithm.Family.RSA, JWSAlgorithm.Family.EC), new ImmutableJWKSet<>(set)));
        } catch (ParseException | RuntimeException e) {
            throw new IOException(file + " is not a JSON Web Key Set", e);
        }
        processor.setJWSTypeVerifier((type, _) -> {
            if (type != null && !TYPES.matcher(type.getType()).matches()) {
                throw new BadJWTException("its typ is not JWT, at+jwt or JOSE");
            }
        });
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Sets.newHashSet("sub", "exp")));
        return new IssuerKeys(
                text, processor, CacheBuilder.newBuilder().maximumSize(CACHED).build());
    }

    void reload() {
        try {
            String text = PemReader.read(file);
            if (!text.equals(keys.text)) {
                keys = parse(text);
                LOG.info("The JWT keys in {} were reloaded.", file);
            }
            hasWarned = false;
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn("This node keeps its former JWT keys: {}", e.getMessage());
            }
            hasWarned = true;
        }
    }

    /** The subject of a valid token, or a {@link DeniedException}. */
    String subject(String token, long wallMillis) {
        IssuerKeys current = keys;
        String hash = Secrets.hash(token);
        JWTClaimsSet claims = current.verified.getIfPresent(hash);
        if (claims == null) {
            claims = verify(current, token);
            current.verified.put(hash, claims);
        }
        if (claims.getSubject() == null
                || claims.getExpirationTime() == null
                || claims.getExpirationTime().toInstant().toEpochMilli() <= wallMillis) {
            throw invalid("it has expired, or has no subject");
        }
        return claims.getSubject();
    }

    private static JWTClaimsSet verify(IssuerKeys keys, String token) {
        try {
            return keys.processor.process(token, null);
        } catch (BadJWTException e) {
            throw invalid(Ascii.truncate(String.valueOf(e.getMessage()), 200, "..."));
        } catch (ParseException | BadJOSEException | JOSEException | RuntimeException e) {
            throw invalid("it is malformed, or no known key has signed it");
        }
    }

    private static DeniedException invalid(String why) {
        return new DeniedException(Code.UNAUTHENTICATED, "INVALID_TOKEN", "The JWT is not valid: " + why + ".");
    }
}
