package io.dotkv.cluster.api.layout;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.rules.RuleState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A {@link NumberedLayout} with the names of the members. Immutable. */
public final class Layout {
    /** The number of partitions of a cluster, unless it is told otherwise. */
    public static final int DEFAULT_PARTITIONS = 256;

    /** The number of replicas of a partition, unless there are fewer members. */
    public static final int DEFAULT_REPLICAS = 3;

    private final NumberedLayout numbered;
    private final SortedMap<Integer, NodeId> names;
    private final Map<NodeId, Integer> numbers;

    /** @param names the members by number; holders without a name are left out wherever names are told */
    public Layout(NumberedLayout numbered, Map<Integer, NodeId> names) {
        this.numbered = numbered;
        this.names = new TreeMap<>(names);
        this.numbers = new HashMap<>();
        this.names.forEach((number, node) -> numbers.put(node, number));
    }

    /** The placement number. */
    public long version() {
        return numbered.version();
    }

    /** The number of partitions, a power of two. */
    public int partitions() {
        return numbered.partitions();
    }

    /** How many replicas a partition has: as many as are wanted, or fewer while there are fewer members. */
    public int replicas() {
        return numbered.placementOf(0).next().length;
    }

    /** How each database is partitioned. */
    public PartitionRules rules() {
        return numbered.rules();
    }

    public RuleState ruleState() {
        return numbered.ruleState();
    }

    /** The placement of a partition by number. */
    public Placement placementOf(PartitionId partition) {
        return numbered.placementOf(partition.number());
    }

    /** The members whose answers count for a read of the partition, the preferred coordinator first. */
    public List<NodeId> readersOf(PartitionId partition) {
        return named(placementOf(partition).readers());
    }

    /** All members that have a replica of the partition, the readers first. */
    public List<NodeId> holdersOf(PartitionId partition) {
        return named(placementOf(partition).holders());
    }

    /** The partitions that a member has a replica of, in ascending order. */
    public List<PartitionId> heldBy(NodeId node) {
        Integer number = numbers.get(node);
        return number == null ? List.of() : numbered.heldBy(number);
    }

    /** The number of a member; 0 if it has none. */
    public int numberOf(NodeId node) {
        return numbers.getOrDefault(node, 0);
    }

    /** The members with these numbers that have a name. */
    public List<NodeId> named(int[] members) {
        List<NodeId> named = new ArrayList<>(members.length);
        for (int member : members) {
            NodeId name = names.get(member);
            if (name != null) {
                named.add(name);
            }
        }
        return named;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Layout layout && numbered.equals(layout.numbered) && names.equals(layout.names);
    }

    @Override
    public int hashCode() {
        return numbered.hashCode();
    }

    @Override
    public String toString() {
        return numbered + " over " + Arrays.toString(names.values().toArray());
    }
}
