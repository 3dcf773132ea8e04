package io.dotkv.client.admin.security;

/**
 * A new token. Its secret was made in this process, and the cluster has only its hash, so it cannot be read again.
 *
 * @param id its public name
 * @param secret what its holder presents
 * @param revision the revision of the policy that has it, see {@link SecurityAdmin#awaitApplied}
 */
public record IssuedToken(String id, String secret, long revision) {
    /** Without the secret. */
    @Override
    public String toString() {
        return "IssuedToken[id=" + id + ", revision=" + revision + "]";
    }
}
