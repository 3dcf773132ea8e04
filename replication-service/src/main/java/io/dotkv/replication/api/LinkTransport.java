package io.dotkv.replication.api;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;

/** A port that carries messages to the replication layers of other members. It is used only while regions are on. */
@FunctionalInterface
public interface LinkTransport {

    /** For a layer that reaches no other: every message is lost. */
    LinkTransport NONE = (_, _, _) -> {};

    /**
     * Hands a message to the {@link LinkReceiver} of a member, or loses it. It never blocks, and never calls the sender
     * back. Any thread.
     */
    void send(NodeId from, Member to, LinkMessage message);
}
