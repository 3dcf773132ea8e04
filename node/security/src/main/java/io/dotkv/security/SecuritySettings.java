package io.dotkv.security;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How a process is protected.
 *
 * @param certs the folder of its certificates; without them and a password, calls are not checked
 * @param isInsecure whether calls need no TLS and no user; with certificates, until the cluster enables security
 * @param password the secret with which a caller may do everything
 * @param authority the folder of the authority that issues certificates for join tokens
 * @param jwt which JWTs are accepted
 * @param health who may call the gRPC health service
 * @param reflection who may call gRPC reflection
 * @param auditFolder by default {@code audit} in the data folder
 * @param auditedPrefixes of the keys whose writes are recorded
 * @param connectionsPerAddress by default 1,000 with certificates, else no limit
 */
public record SecuritySettings(
        Optional<Path> certs,
        boolean isInsecure,
        Optional<Password> password,
        Optional<Path> authority,
        Optional<Jwt> jwt,
        Audience health,
        Audience reflection,
        Optional<Path> auditFolder,
        List<String> auditedPrefixes,
        Optional<Integer> connectionsPerAddress) {
    /**
     * Which JWTs are accepted.
     *
     * @param keys the file of the JSON Web Key Set
     * @param audience by default the cluster in the certificate
     * @param userPrefix goes before the subject to name the user
     */
    public record Jwt(Path keys, String issuer, Optional<String> audience, Optional<String> userPrefix) {}

    /**
     * The passwords of a node.
     *
     * @param first those at the start
     * @param file is read again when it changes
     * @param isOptional whether callers without credentials may still do everything
     */
    public record Password(List<String> first, Optional<Path> file, boolean isOptional) {
        @Override
        public String toString() {
            return "a password";
        }
    }

    /** Who may call a standard service. */
    public enum Audience {
        ANYONE(AccessLevel.ANYONE),
        USERS(AccessLevel.USER),
        OPERATORS(AccessLevel.OPERATE);

        final AccessLevel level;

        Audience(AccessLevel level) {
            this.level = level;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    boolean checksCalls() {
        return certs.isPresent() || password.isPresent();
    }

    /** Whether a caller without credentials is refused also where TLS is not required. */
    public boolean requiresPassword() {
        return password.isPresent() && !password.get().isOptional;
    }

    /** Whether nobody has chosen how the subjects of JWTs are kept apart from other users. */
    boolean jwtNamesAnyUser() {
        return jwt.isPresent() && jwt.get().userPrefix.isEmpty();
    }
}
