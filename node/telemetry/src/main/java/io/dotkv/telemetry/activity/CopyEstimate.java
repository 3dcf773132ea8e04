package io.dotkv.telemetry.activity;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Table;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.CopyProgress;
import io.dotkv.proto.storage.v1.PartitionUsage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * How far members have copied the partitions that move to them, by the sizes of the new and the older replicas. The
 * rules are those of {@code dotkv cluster status}. Members are named by their numbers. Pure.
 */
final class CopyEstimate {
    private final List<Placement> placements;

    /** By member and partition. */
    private final Table<Integer, Integer, PartitionUsage> replicas = HashBasedTable.create();

    private final ListMultimap<Integer, Integer> copying =
            MultimapBuilder.hashKeys().arrayListValues().build();

    /** The versions of the layout that began the present moves. */
    private final Set<Long> plans = new HashSet<>();

    /** @param storages those that have answered */
    CopyEstimate(List<Placement> placements, Map<Integer, ActivitySources> storages) {
        this.placements = placements;
        storages.forEach((member, sources) ->
                sources.getPartitionsList().forEach(held -> replicas.put(member, held.getPartition(), held)));
        for (int partition = 0; partition < placements.size(); partition++) {
            for (int member : placements.get(partition).next()) {
                if (placements.get(partition).isJoining(member)) {
                    copying.put(member, partition);
                    plans.add(replica(member, partition).getMadeUnder());
                }
            }
        }
        plans.remove(0L);
    }

    /** Empty if the member has no part in the present moves. */
    Optional<CopyProgress> of(int member) {
        List<Integer> partitions = copying.get(member);
        long copied = replicas.row(member).values().stream()
                .filter(held -> plans.contains(held.getMadeUnder()))
                .mapToLong(this::copiedOf)
                .sum();
        long left = partitions.stream()
                .mapToLong(
                        each -> Math.max(0, sizeOf(each) - replica(member, each).getBytes()))
                .sum();
        return copied == 0 && partitions.isEmpty()
                ? Optional.empty()
                : Optional.of(CopyProgress.newBuilder()
                        .setPartitions(partitions.size())
                        .setCopiedBytes(copied)
                        .setTotalBytes(copied + left)
                        .build());
    }

    private PartitionUsage replica(int member, int partition) {
        return Objects.requireNonNullElse(replicas.get(member, partition), PartitionUsage.getDefaultInstance());
    }

    private long sizeOf(int partition) {
        return IntStream.of(placements.get(partition).current())
                .mapToLong(member -> replica(member, partition).getBytes())
                .max()
                .orElse(0);
    }

    /** Up to the size of an older replica: the engine counts copied rows twice until it compacts. */
    private long copiedOf(PartitionUsage held) {
        return Math.min(
                held.getBytes(),
                replicas.column(held.getPartition()).values().stream()
                        .filter(other -> other.getMadeUnder() < held.getMadeUnder())
                        .mapToLong(PartitionUsage::getBytes)
                        .max()
                        .orElse(Long.MAX_VALUE));
    }
}
