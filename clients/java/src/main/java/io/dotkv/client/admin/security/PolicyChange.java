package io.dotkv.client.admin.security;

import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Limits;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.User;
import java.util.List;

/** One change of the access policy, see {@link SecurityAdmin#update}. Immutable. */
public final class PolicyChange {
    private final Change message;
    private final boolean isForced;

    private PolicyChange(Change.Builder message, boolean isForced) {
        this.message = message.build();
        this.isForced = isForced;
    }

    static PolicyChange of(Change.Builder message) {
        return new PolicyChange(message, false);
    }

    /** Adds a user without roles, unless it exists. A name has 1 to 320 printable ASCII characters, and no space. */
    public static PolicyChange createUser(String user) {
        return of(Change.newBuilder().setCreateUser(user));
    }

    /** Removes a user with its roles and tokens. */
    public static PolicyChange deleteUser(String user) {
        return of(Change.newBuilder().setDeleteUser(user));
    }

    /** Gives a role to a user. */
    public static PolicyChange grant(String user, RoleGrant grant) {
        return grantInDatabases(user, DatabaseGrant.inAll(grant));
    }

    /** Gives a role in some databases to a user. All nodes must be upgraded. */
    public static PolicyChange grantInDatabases(String user, DatabaseGrant grant) {
        return of(Change.newBuilder().setGrant(PolicyMessages.encode(user, grant)));
    }

    /** Takes back a role, exactly as it was granted. */
    public static PolicyChange revoke(String user, RoleGrant grant) {
        return revokeInDatabases(user, DatabaseGrant.inAll(grant));
    }

    /** Takes back a role, with exactly the databases for which it was granted. */
    public static PolicyChange revokeInDatabases(String user, DatabaseGrant grant) {
        return of(Change.newBuilder().setRevoke(PolicyMessages.encode(user, grant)));
    }

    /** Replaces the limits of a user. */
    public static PolicyChange setLimits(String user, SecurityPolicy.Limits limits) {
        return of(Change.newBuilder()
                .setSetLimits(User.newBuilder()
                        .setName(user)
                        .setLimits(Limits.newBuilder()
                                .setRequestsPerSecond(limits.requestsPerSecond())
                                .setBytesInFlight(limits.bytesInFlight()))));
    }

    /**
     * Removes the token or join token with this id.
     *
     * @throws IllegalArgumentException if it has a dot, as a JWT has. That is a secret, so it is not sent.
     */
    public static PolicyChange revokeToken(String id) {
        if (id.contains(".")) {
            throw new IllegalArgumentException("that is no id of dotkv token list. A JWT cannot be revoked: "
                    + "revoke the roles of its user, or remove the key of its issuer");
        }
        return of(Change.newBuilder().setRevokeToken(id));
    }

    /**
     * Makes all nodes refuse a certificate, and all that it has issued. A node does not revoke an issuer of its own
     * certificate. Other members can be cut off: ask {@link SecurityStatus#cutOffBy} first.
     */
    public static PolicyChange revokeCertificate(CertificateId id) {
        return of(revocationOf(id));
    }

    /** The same, also if it is an issuer of the node that is called. This holds for all revocations of the update. */
    public static PolicyChange forceRevokeCertificate(CertificateId id) {
        return new PolicyChange(revocationOf(id), true);
    }

    private static Change.Builder revocationOf(CertificateId id) {
        return id.issuer().isEmpty()
                ? Change.newBuilder().setRevokeCertificate(id.serial())
                : Change.newBuilder().setRevokeIssuedCertificate(PolicyMessages.encode(id));
    }

    /** Takes back the revocation with exactly this serial number and issuer. */
    public static PolicyChange unrevokeCertificate(CertificateId id) {
        return of(Change.newBuilder().setUnrevokeCertificate(PolicyMessages.encode(id)));
    }

    static UpdatePolicyRequest request(List<PolicyChange> changes) {
        return UpdatePolicyRequest.newBuilder()
                .addAllChanges(changes.stream().map(change -> change.message).toList())
                .setForce(changes.stream().anyMatch(change -> change.isForced))
                .build();
    }
}
