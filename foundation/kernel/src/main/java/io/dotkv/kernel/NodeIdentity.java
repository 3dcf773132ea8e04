package io.dotkv.kernel;

import java.util.regex.Pattern;

/**
 * A node of a cluster: whom a call is meant for, or who answers it. An address is never an identity, since any process
 * can come to listen there.
 *
 * <p>An empty part is not known. A node knows no cluster before one has formed, and a storage knows nothing before it
 * has its assignment. A caller that leaves a part empty does not care for it.
 *
 * @param clusterId the id of the cluster
 * @param node the name of the node
 */
public record NodeIdentity(String clusterId, String node) {
    /** Anybody. */
    public static final NodeIdentity UNKNOWN = new NodeIdentity("", "");

    private static final Pattern UNUSUAL = Pattern.compile("[^A-Za-z0-9._-]");
    private static final int MAX_SHOWN_CHARS = 64;

    /** Another node of the same cluster. */
    public NodeIdentity withNode(String other) {
        return new NodeIdentity(clusterId, other);
    }

    /** Whether this is surely the one who is meant: it has every part that the caller cares for. */
    public boolean is(NodeIdentity meant) {
        return (meant.clusterId.isEmpty() || meant.clusterId.equals(clusterId))
                && (meant.node.isEmpty() || meant.node.equals(node));
    }

    /** Whether these are surely two: a part is known of both, and differs. */
    public boolean contradicts(NodeIdentity other) {
        return differ(clusterId, other.clusterId) || differ(node, other.node);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /** For logs and messages, also if a stranger made it up. */
    @Override
    public String toString() {
        return (node.isEmpty() ? "a node" : "node " + shown(node))
                + (clusterId.isEmpty() ? "" : " of cluster " + shown(clusterId));
    }

    private static String shown(String text) {
        return UNUSUAL.matcher(text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARS)))
                .replaceAll("?");
    }
}
