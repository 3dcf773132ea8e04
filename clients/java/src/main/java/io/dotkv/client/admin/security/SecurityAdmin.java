package io.dotkv.client.admin.security;

import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Blocking;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;

/**
 * Manages who may do what in a cluster.
 *
 * <p>A change holds when a majority of the cluster register has agreed. Other nodes apply it a moment later, see
 * {@link #awaitApplied}.
 *
 * <p>Threading: any thread.
 */
public final class SecurityAdmin {
    private final AsyncSecurityAdmin async;

    /** No part of the API. */
    public SecurityAdmin(AsyncSecurityAdmin async) {
        this.async = async;
    }

    /** The same operations, which return at once. */
    public AsyncSecurityAdmin async() {
        return async;
    }

    /** Whom the credentials of this client identify. */
    public CallerInfo whoAmI() {
        return Blocking.await(async.whoAmI());
    }

    /** As {@link #whoAmI}, with the databases in which each role holds. */
    public CallerGrants ownGrants() {
        return Blocking.await(async.ownGrants());
    }

    /** The users of the newest policy in order of name, with the databases in which each role holds. */
    public List<UserGrants> grants() {
        return Blocking.await(async.grants());
    }

    /** Asks every member how it is protected. */
    public SecurityStatus status() {
        return Blocking.await(async.status());
    }

    /** The newest policy. */
    public SecurityPolicy policy() {
        return Blocking.await(async.policy());
    }

    /**
     * Applies up to 1,000 changes in order: all of them, or none.
     *
     * @return the revision of the policy that has them
     */
    public long update(PolicyChange... changes) {
        return Blocking.await(async.update(changes));
    }

    /**
     * Waits until all members that answer apply a revision of the policy.
     *
     * @return the processes that have not confirmed it, in time or at all. A revocation may not hold there yet.
     */
    public List<String> awaitApplied(long revision, Duration patience) {
        return Blocking.await(async.awaitApplied(revision, patience));
    }

    /**
     * Creates the first admin with a token, and makes all nodes require TLS and credentials, for good. Call it with the
     * certificate of a node.
     *
     * @throws RefusedException with the reason {@code NOT_READY} unless all members answer and have certificates
     */
    public IssuedToken enable(String admin) {
        return Blocking.await(async.enable(admin));
    }

    /** A new token of a user, which is valid until it is revoked. */
    public IssuedToken createToken(String user) {
        return Blocking.await(async.createToken(user));
    }

    /** A new token of a user, which is valid for so long. */
    public IssuedToken createToken(String user, Duration ttl) {
        return Blocking.await(async.createToken(user, ttl));
    }

    /** A new token for which 1 to 1,000 new nodes get their certificates, see {@link #join}. */
    public IssuedToken createJoinToken(int uses, Duration ttl) {
        return Blocking.await(async.createJoinToken(uses, ttl));
    }

    /**
     * Exchanges a join token for the certificate of a new node. The client needs no credentials of its own, and must
     * call a node that runs with {@code --ca}.
     *
     * @param secret of the join token
     * @param node the name of the new node
     * @param hosts the host names and IP addresses under which it is reached
     * @param key its elliptic-curve key
     * @return the certificate in PEM
     */
    public String join(String secret, String node, List<String> hosts, PublicKey key) {
        return Blocking.await(async.join(secret, node, hosts, key));
    }

    /** What a backup keeps of the policy: the users and revocations, as a {@code dotkv.security.v1.Policy}. */
    public Bytes export() {
        return Blocking.await(async.export());
    }

    /** What {@link #restore} would do. Changes nothing, and fails if that would. */
    public PolicyRestore planRestore(Bytes exported) {
        return Blocking.await(async.planRestore(exported));
    }

    /**
     * Adds the users and revocations of an {@link #export} that the cluster lacks. It never changes a user that exists,
     * so it cannot lock the caller out. Each user is added with all roles or not at all: repeat the call after a
     * failure.
     *
     * @throws RefusedException with the reason {@code WOULD_CUT_OFF} if it revokes a certificate that a member uses
     */
    public PolicyRestore restore(Bytes exported) {
        return Blocking.await(async.restore(exported));
    }
}
