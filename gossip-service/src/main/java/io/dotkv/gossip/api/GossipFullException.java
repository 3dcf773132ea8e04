package io.dotkv.gossip.api;

/**
 * The topic has no room for another subject. Nothing was done; subjects that are already known can still be published.
 */
public final class GossipFullException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GossipFullException(String message) {
        super(message);
    }
}
