package io.dotkv.security;

/**
 * A statement of a node that it has authenticated a client. It holds no secret, so it is believed only if it comes from
 * a node.
 *
 * @param name of the user; empty for a client without credentials
 * @param isNode whether the client has the password, or the certificate of the node with this name
 * @param policyRevision of the policy under which the client was checked
 */
public record Voucher(String name, boolean isNode, long policyRevision) {

    public static final Voucher ANONYMOUS = new Voucher("", false, 0);
}
