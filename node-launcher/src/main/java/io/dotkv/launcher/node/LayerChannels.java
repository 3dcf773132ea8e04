package io.dotkv.launcher.node;

import io.dotkv.gossip.api.Peer;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.net.HostPort;
import io.dotkv.replication.api.LinkTransport;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.link.grpc.GrpcLinkTransport;
import io.dotkv.server.PeerChannels;
import io.dotkv.wire.identity.Identification;
import io.grpc.Channel;
import java.util.function.Supplier;

/** The channels to the layers of other processes. Each checks in its own way that it has reached the right node. */
final class LayerChannels {
    private final PeerChannels channels;
    private final Supplier<NodeIdentity> self;

    LayerChannels(PeerChannels channels, Supplier<NodeIdentity> self) {
        this.channels = channels;
        this.self = self;
    }

    Channel gossip(NodeIdentity own, Peer peer) {
        // Peers that no cluster layer has named are not nodes of a cluster.
        NodeIdentity meant = own.equals(NodeIdentity.UNKNOWN) ? own : own.withNode(peer.name());
        return channels.to(meant, peer.address(), Identifications.GOSSIP);
    }

    /** A call for a named member has cluster and node in its message, too. Any other needs a node of the cluster. */
    Channel cluster(NodeIdentity meant, String address) {
        return meant.node().isEmpty()
                ? channels.toAny(meant, address, Identifications.CLUSTER)
                : channels.to(meant, address, Identification.BY_HEADERS);
    }

    /** For a call whose message names nobody: the process is asked who it is before it gets the call. */
    Channel member(NodeIdentity meant, String address) {
        return channels.to(meant, address, Identifications.CLUSTER);
    }

    Channel replication(NodeId node, String address) {
        return channels.to(self.get().withNode(node.name()), address, Identification.BY_HEADERS);
    }

    /** The way to the replication layers of the other members, for a cluster with regions. */
    LinkTransport links(Ports ports, ReplicationSettings settings) {
        return new GrpcLinkTransport(
                this::replication,
                ports.links(),
                ports.clock(),
                settings.calls().maxBytes());
    }

    /** To the gossip layer of this node, which runs in another process. */
    Channel ownGossip(HostPort address) {
        return channels.toOwn(self, address.toString(), Identifications.GOSSIP);
    }

    /** To the cluster layer of this node, which runs in another process. */
    Channel ownCluster(HostPort address) {
        return channels.toOwn(self, address.toString(), Identifications.CLUSTER);
    }
}
