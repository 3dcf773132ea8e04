package io.dotkv.cluster.api;

import io.dotkv.kernel.NodeIdentity;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Connects to other nodes. A port: carried out over gRPC, and by the simulator. */
public interface ClusterTransport {
    /**
     * The cluster layer at an address. Every call on it completes, on any thread, within about the timeout.
     *
     * @param meant whom the calls are for; they fail at any other node. Without a name they are for any node that is in
     *     the cluster, and without a cluster too, for a seed, whoever that is
     * @param address {@code host:port}
     */
    ClusterPeer at(NodeIdentity meant, String address, long timeoutNanos);

    /**
     * The addresses that a seed stands for now, each a {@code host:port}; at most a few dozen.
     *
     * @return completes on any thread, within a few seconds; fails when the seed cannot be looked up
     */
    CompletionStage<List<String>> resolve(String seed);
}
