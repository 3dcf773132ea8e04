package io.dotkv.gossip.api;

/**
 * The topic has no room for another subject. Nothing was done; subjects that are already known can still be published.
 */
public final class GossipFullException extends RuntimeException {
    public GossipFullException(String message) {
        super(message);
    }
}
