package io.dotkv.client.admin.security;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Who may do what in a cluster.
 *
 * @param isEnabled whether all nodes with certificates require TLS and credentials
 * @param users in order of name
 * @param tokens in order of creation, without their secrets
 * @param revocations the certificates that nodes refuse
 */
public record SecurityPolicy(boolean isEnabled, List<User> users, List<Token> tokens, List<Revocation> revocations) {
    /**
     * A person or a program. It authenticates with a token, a certificate or a JWT.
     *
     * @param name its name
     * @param grants its roles
     * @param limits its limits; empty if none were ever set
     */
    public record User(String name, List<RoleGrant> grants, Optional<Limits> limits) {}

    /**
     * The limits of a user, which hold at each node.
     *
     * @param requestsPerSecond each key of a batch counts; 0 for no limit
     * @param bytesInFlight of requests and answers; 0 for an eighth of the network memory of the node
     */
    public record Limits(int requestsPerSecond, long bytesInFlight) {
        /** Those of a new user. */
        public static final Limits DEFAULT = new Limits(0, 0);
    }

    /**
     * A bearer token or a join token.
     *
     * @param id its public name
     * @param user whom it authenticates; empty for a join token
     * @param expiresAt when it ends; empty for never
     * @param uses how many nodes a join token admits; 0 for a bearer token
     * @param usedBy the name and the serial number of each node that a join token has admitted
     */
    public record Token(String id, String user, Optional<Instant> expiresAt, int uses, List<String> usedBy) {}

    /**
     * Refuses a certificate, and all that it has issued.
     *
     * @param certificate the certificate
     * @param isPresentedOnly if true, it does not apply to issuers that are only in the {@code ca.crt} of a node
     */
    public record Revocation(CertificateId certificate, boolean isPresentedOnly) {}
}
