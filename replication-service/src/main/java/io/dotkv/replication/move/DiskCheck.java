package io.dotkv.replication.move;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.StorageUse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Determines whether the data of partitions that are to move fits on the disks of their new members. Pure.
 *
 * @param usages what the storages have answered, by node number; one that has not is taken to have enough space
 */
record DiskCheck(SortedMap<Integer, StorageUse> usages) {

    /** The members whose disks have less space than the partitions need that move to them. */
    SortedSet<Integer> full(NumberedLayout layout, SortedMap<PartitionId, List<Integer>> targets) {
        SortedMap<Integer, Long> needed = new TreeMap<>();
        targets.forEach((partition, target) -> {
            Placement placement = layout.placementOf(partition.number());
            target.stream()
                    .filter(member -> !placement.isHeldBy(member))
                    .forEach(member -> needed.merge(member, sizeOf(partition), Long::sum));
        });
        return needed.entrySet().stream()
                .filter(entry -> usages.containsKey(entry.getKey())
                        && usages.get(entry.getKey()).spareBytes() < entry.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private long sizeOf(PartitionId partition) {
        return usages.values().stream()
                .mapToLong(usage -> usage.bytesOf(partition))
                .max()
                .orElse(0);
    }

    /** These moves without those to any of the members. */
    static SortedMap<PartitionId, List<Integer>> without(
            Set<Integer> members, NumberedLayout layout, SortedMap<PartitionId, List<Integer>> targets) {
        SortedMap<PartitionId, List<Integer>> rest = new TreeMap<>(targets);
        rest.entrySet()
                .removeIf(move -> move.getValue().stream()
                        .anyMatch(member -> members.contains(member)
                                && !layout.placementOf(move.getKey().number()).isHeldBy(member)));
        return rest;
    }
}
