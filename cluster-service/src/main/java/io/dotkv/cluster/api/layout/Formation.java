package io.dotkv.cluster.api.layout;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.rules.RuleState;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The initial facts of a cluster, which its founders agreed on. They never change. What is agreed later begins from
 * these facts.
 *
 * @param clusterId 32 hexadecimal digits; tells clusters apart
 * @param clusterKey 32 random bytes that authenticate contexts; shown to nobody
 * @param members the founders in order of node number, beginning with number 1
 * @param instances the instance of each founder, in the same order
 * @param partitions the number of partitions, a power of two
 * @param replicas how many replicas a partition is to have, if there are so many members
 * @param regions those of the founders, if they all have one
 * @param rules how each database is partitioned at first
 */
public record Formation(
        String clusterId,
        Bytes clusterKey,
        List<NodeId> members,
        List<String> instances,
        int partitions,
        int replicas,
        Regions regions,
        PartitionRules rules) {

    /** The most members that a cluster can be formed by. */
    public static final int MAX_MEMBERS = 1_000;

    /** The most partitions that a cluster can be formed with. */
    public static final int MAX_PARTITIONS = PartitionId.MAX_PARTITIONS;

    /** The most replicas of a partition that a cluster can be formed with. */
    public static final int MAX_REPLICAS = PartitionId.MAX_REPLICAS;

    private static final Pattern ID_FORM = Pattern.compile("[0-9a-f]{32}");
    private static final int KEY_BYTES = 32;

    public Formation {
        members = List.copyOf(members);
        instances = List.copyOf(instances);
        if (instances.size() != members.size()) {
            throw new IllegalArgumentException(
                    "each founder has an instance, not " + instances.size() + " for " + members.size() + " of them");
        }
        if (!ID_FORM.matcher(clusterId).matches()) {
            throw new IllegalArgumentException("a cluster's id is 32 hexadecimal digits: \"" + clusterId + "\"");
        }
        if (clusterKey.length() != KEY_BYTES) {
            throw new IllegalArgumentException(
                    "a cluster's key has " + KEY_BYTES + " bytes, not " + clusterKey.length());
        }
        if (members.isEmpty() || members.size() > MAX_MEMBERS || new HashSet<>(members).size() != members.size()) {
            throw new IllegalArgumentException(
                    "a cluster is formed by 1 to " + MAX_MEMBERS + " different members, not " + members);
        }
        if (partitions < 1 || partitions > MAX_PARTITIONS || Integer.bitCount(partitions) != 1) {
            throw new IllegalArgumentException(
                    "the number of partitions is a power of two up to " + MAX_PARTITIONS + ", not " + partitions);
        }
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException("a partition has 1 to " + MAX_REPLICAS + " replicas, not " + replicas);
        }
        for (String region : regions.replicas().regions()) {
            if (!regions.byNode().headMap(members.size() + 1).containsValue(region)) {
                throw new IllegalArgumentException("--replicas " + regions.replicas() + " names the region " + region
                        + ", and the founders are in "
                        + new TreeSet<>(regions.byNode().values()) + ". Name only their regions, or raise --expect");
            }
        }
    }

    /** Without regions, and partitioned by key. */
    public Formation(
            String clusterId,
            Bytes clusterKey,
            List<NodeId> members,
            List<String> instances,
            int partitions,
            int replicas) {
        this(clusterId, clusterKey, members, instances, partitions, replicas, Regions.NONE, PartitionRules.BY_KEY);
    }

    /**
     * The same facts with the regions of the founders. They have none unless every founder names one.
     *
     * @param named the region of each founder, in their order; empty for a founder without one
     * @param wanted if it is empty, each region gets the number of replicas of this formation
     * @throws IllegalArgumentException with a sentence, if the counts do not fit the founders
     */
    public Formation in(List<String> named, RegionReplicas wanted) {
        if (named.contains("")) {
            if (!wanted.isEmpty()) {
                throw new IllegalArgumentException("--replicas " + wanted + " names regions, and node "
                        + members.get(named.indexOf("")) + " has no --region");
            }
            return this;
        }
        SortedMap<Integer, String> byNode = new TreeMap<>();
        named.forEach(region -> byNode.put(byNode.size() + 1, region));
        SortedSet<String> present = new TreeSet<>(named);
        Regions all = new Regions(byNode, wanted.isEmpty() ? RegionReplicas.each(present, replicas) : wanted);
        return with(all);
    }

    /** The same facts with regions that are on. */
    public Formation with(Regions on) {
        return new Formation(
                clusterId,
                clusterKey,
                members,
                instances,
                partitions,
                on.replicas().total(),
                on,
                rules);
    }

    public Formation with(PartitionRules others) {
        return new Formation(clusterId, clusterKey, members, instances, partitions, replicas, regions, others);
    }

    /** The first layout of the cluster. */
    public NumberedLayout layout() {
        return NumberedLayout.first(members.size(), partitions, replicas, regions)
                .with(RuleState.first(rules));
    }

    /** Whether that life of a node is one of the founders. */
    public boolean isFoundedBy(NodeId node, String instance) {
        int index = members.indexOf(node);
        return index >= 0 && instances.get(index).equals(instance);
    }

    /** Without the key, which is shown to nobody. */
    @Override
    public String toString() {
        return "cluster " + clusterId + " of " + members;
    }
}
