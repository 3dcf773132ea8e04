package io.dotkv.redis.shard;

import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import io.dotkv.redis.cluster.ClusterShard;
import io.dotkv.redis.cluster.SlotSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The primary of each slot, as one node tells it. That is the node which offers the slot as its home. For a slot
 * without such a node, the first node by name <i>stands in</i>. Nodes without slots are replicas of the first primary.
 *
 * <p>Another node is listed only with slots that it has offered, and this node takes the rest. So the listed primaries
 * cover all keys between them, even while the nodes disagree. Immutable.
 */
final class SlotMap {

    private final HostPort own;
    private final boolean isServing;
    private final List<ShardOffer> others;
    private final Map<HostPort, SlotSet> primaries = new LinkedHashMap<>();
    private final List<ClusterShard> shards;

    /**
     * @param homes the slots of which this node is the home; null if it cannot serve
     * @param heard the offers of the other nodes that respond, in the order of their names
     */
    SlotMap(NodeId self, HostPort own, @Nullable SlotSet homes, List<ShardOffer> heard) {
        this.own = own;
        this.isServing = homes != null;
        // A client that is sent to a shared address, as that of a load balancer, may come back here.
        this.others =
                heard.stream().filter(offer -> !offer.address().equals(own)).toList();
        SlotSet left = homes == null ? SlotSet.ALL : assign(own, homes, SlotSet.ALL);
        for (ShardOffer offer : others) {
            left = assign(offer.address(), offer.homes(), left);
        }
        for (ShardOffer offer : others) {
            if (!isServing || offer.node().name().compareTo(self.name()) < 0) {
                left = assign(offer.address(), offer.listed(), left);
            }
        }
        left = isServing ? assign(own, left, left) : left;
        this.shards = left.isEmpty() ? makeShards() : List.of();
    }

    /** Gives a node those of its slots that are left, and returns the rest. */
    private SlotSet assign(HostPort node, SlotSet offered, SlotSet left) {
        SlotSet taken = offered.within(left);
        if (!taken.isEmpty()) {
            primaries.merge(node, taken, SlotSet::with);
        }
        return left.without(taken);
    }

    private List<ClusterShard> makeShards() {
        List<HostPort> all = Stream.concat(Stream.of(own), others.stream().map(ShardOffer::address))
                .distinct()
                .toList();
        List<HostPort> replicas = all.stream()
                .filter(address -> !primaries.containsKey(address))
                .sorted(Comparator.comparing(HostPort::toString))
                .toList();
        SortedMap<Integer, ClusterShard> byFirstSlot = new TreeMap<>();
        for (HostPort primary : all) {
            SlotSet slots = primaries.get(primary);
            if (slots != null) {
                Stream<HostPort> members =
                        Stream.concat(Stream.of(primary), slots.has(0) ? replicas.stream() : Stream.empty());
                byFirstSlot.put(
                        slots.runs().getFirst().first(),
                        new ClusterShard(members.map(this::listedAs).toList(), slots));
            }
        }
        return List.copyOf(byFirstSlot.values());
    }

    private ClusterShard.ListedNode listedAs(HostPort address) {
        return new ClusterShard.ListedNode(address, address.equals(own), address.equals(own) && !isServing);
    }

    HostPort own() {
        return own;
    }

    boolean isServing() {
        return isServing;
    }

    /** Empty if this node cannot serve, and the others do not offer all slots. */
    List<ClusterShard> shards() {
        return shards;
    }

    /** The slots of which this node is the primary. */
    SlotSet listed() {
        return primaries.getOrDefault(own, SlotSet.NONE);
    }

    /** The slots of this node's shard, whether it is the primary or a replica. */
    SlotSet covered() {
        return shards.isEmpty()
                ? SlotSet.ALL
                : primaries.getOrDefault(own, shards.getFirst().slots());
    }

    /** The first other node that offers a slot as its home; null if there is none, or no shard is listed. */
    @Nullable
    ShardOffer otherHomeOf(int slot) {
        for (ShardOffer offer : others) {
            if (offer.homes().has(slot) && !shards.isEmpty()) {
                return offer;
            }
        }
        return null;
    }

    boolean isOneMachine() {
        return others.stream().allMatch(offer -> offer.address().host().equals(own.host()));
    }
}
