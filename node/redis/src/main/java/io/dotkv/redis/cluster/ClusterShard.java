package io.dotkv.redis.cluster;

import com.google.common.hash.Hashing;
import io.dotkv.net.HostPort;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A primary with its slots and its replicas, as a client in cluster mode sees them. The first Redis port shows one
 * shard with all slots. A command that the client sends to all primaries, such as {@code SCAN}, so runs once.
 *
 * <p>Nodes that have failed are left out, because Lettuce keeps its commands for a node as long as that is listed. The
 * answering node is always listed, so that a client never forgets the one node that it has reached. Nodes that share
 * an address, as behind a load balancer, count as one.
 *
 * @param members the primary, and then the replicas
 */
public record ClusterShard(List<ListedNode> members, SlotSet slots) {

    /** @param isOwn whether this is the answering node */
    public record ListedNode(HostPort address, boolean isOwn, boolean isFailed) {
        public String id() {
            return idOf(address);
        }
    }

    /**
     * The shard of a cluster with a home.
     *
     * @param serving at least one node, in the order of preference
     */
    public static ClusterShard ofFirst(List<HostPort> serving, HostPort own) {
        return withPrimary(serving.getFirst(), serving, own);
    }

    /**
     * The shard of a cluster without a home. The primary is chosen by rendezvous hashing of the client's host. So the
     * hosts spread over the nodes, all nodes tell a host the same, and a failure moves only the hosts of that node.
     */
    public static ClusterShard ofHost(String clientHost, List<HostPort> serving, HostPort own) {
        Comparator<HostPort> byWeight = Comparator.comparingLong(node -> Hashing.murmur3_128()
                .hashUnencodedChars(clientHost + " " + node)
                .asLong());
        return withPrimary(Collections.max(serving, byWeight), serving, own);
    }

    /** One shard with all slots, whose primary is that of the first shard. */
    public static ClusterShard merged(List<ClusterShard> shards) {
        return new ClusterShard(
                shards.stream().flatMap(shard -> shard.members.stream()).toList(), SlotSet.ALL);
    }

    private static ClusterShard withPrimary(HostPort primary, List<HostPort> serving, HostPort own) {
        return new ClusterShard(
                Stream.of(List.of(primary), serving, List.of(own))
                        .flatMap(List::stream)
                        .distinct()
                        .map(address -> new ListedNode(address, address.equals(own), !serving.contains(address)))
                        .toList(),
                SlotSet.ALL);
    }

    /** The 40 hexadecimal digits that name the node with this address. */
    public static String idOf(HostPort address) {
        return Hashing.sha256()
                .hashUnencodedChars(address.toString())
                .toString()
                .substring(0, 40);
    }

    public ListedNode primary() {
        return members.getFirst();
    }

    public List<ListedNode> replicas() {
        return members.subList(1, members.size());
    }
}
