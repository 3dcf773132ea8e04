package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;

/** Takes the messages that the replication layers of other members send through their {@link LinkTransport}. */
@FunctionalInterface
public interface LinkReceiver {

    /** Never blocks. Any thread. */
    void receive(NodeId from, LinkMessage message);
}
