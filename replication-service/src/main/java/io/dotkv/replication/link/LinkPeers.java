package io.dotkv.replication.link;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.LinkTransport;
import io.dotkv.replication.route.Topology;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** The replication layers of the other members: sends to them by name, and hints at pulls. Any thread. */
final class LinkPeers {

    private final LinkTransport transport;
    private final Set<NodeId> lacking = new ConcurrentSkipListSet<>();
    private volatile Known known;

    private record Known(RegionMap map, Topology topology, Map<NodeId, Member> members) {}

    LinkPeers(LinkTransport transport, ClusterView view, Topology topology) {
        this.transport = transport;
        this.known = knownOf(view, topology);
    }

    void viewed(ClusterView view, Topology topology) {
        known = knownOf(view, topology);
    }

    private static Known knownOf(ClusterView view, Topology topology) {
        Map<NodeId, Member> members = new TreeMap<>();
        view.members().stream()
                .filter(member -> member.addresses().replication().isPresent()
                        && !member.node().equals(view.self())
                        && topology.agreement().numberOf(member.node()).isPresent())
                .forEach(member -> members.put(member.node(), member));
        return new Known(RegionMap.of(view, topology), topology, members);
    }

    RegionMap map() {
        return known.map;
    }

    Topology topology() {
        return known.topology;
    }

    /** The other members that have a replication layer. */
    Set<NodeId> all() {
        return known.members.keySet();
    }

    /** A message to a node that is none of {@link #all} is lost. */
    void send(NodeId node, LinkMessage message) {
        Known current = known;
        Member member = current.members.get(node);
        if (member != null) {
            transport.send(current.map.self(), member, message);
        }
    }

    /** The storage of a node lacks a write of a region other than its own. */
    void lacks(NodeId node) {
        lacking.add(node);
    }

    /** Sends one hint to each node that has lacked a write since the last call. Returns whether this node has. */
    boolean sendHints() {
        boolean isOwnLacking = false;
        for (NodeId node : List.copyOf(lacking)) {
            lacking.remove(node);
            isOwnLacking |= node.equals(map().self());
            send(node, new LinkMessage.PullHint());
        }
        return isOwnLacking;
    }
}
