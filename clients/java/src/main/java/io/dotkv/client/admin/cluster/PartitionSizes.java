package io.dotkv.client.admin.cluster;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.dotkv.client.admin.cluster.PartitionLayout.Partition;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import io.dotkv.proto.storage.v1.PartitionUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The sizes of partitions at the nodes that have answered, and the estimates of moves that follow from them. Pure. */
final class PartitionSizes {
    /* What an idle node copies with about one core, by tools/peers/elasticity-figures. The bytes are an assumption. */
    private static final long KEYS_PER_SECOND = 30_000;
    private static final long BYTES_PER_SECOND = 50_000_000;
    /** For the steps of a move. */
    private static final long LEAST_SECONDS = 3;

    private static final int SIGNIFICANT_BYTES = 1 << 20;

    private final Map<String, GetUsageResponse> disks;
    private final Map<String, Map<Integer, PartitionUsage>> replicas;

    /** @param disks by the name of the node. One that is missing is taken to have no data, and any space. */
    PartitionSizes(Map<String, GetUsageResponse> disks) {
        this.disks = disks;
        this.replicas = ImmutableMap.copyOf(Maps.transformValues(
                disks, disk -> Maps.uniqueIndex(disk.getPartitionsList(), PartitionUsage::getPartition)));
    }

    /** A plan with what each node would copy. */
    MovePlan estimate(PlanLayoutResponse plan) {
        List<Partition> moves =
                plan.getMovesList().stream().map(LayoutMessages::decode).toList();
        List<MovePlan.Copy> copies = new ArrayList<>();
        byReceiver(moves.stream()).forEach((node, its) -> copies.add(copy(node, its)));
        long limit = plan.getSettings().getBytesPerSecond();
        long rate = limit == 0 ? BYTES_PER_SECOND : Math.min(limit, BYTES_PER_SECOND);
        long seconds = copies.stream()
                .mapToLong(copy -> LEAST_SECONDS + Math.max(copy.keys() / KEYS_PER_SECOND, copy.bytes() / rate))
                .max()
                .orElse(0);
        return new MovePlan(
                plan.getPlan(),
                plan.getVersion(),
                moves,
                plan.getReplicas(),
                plan.getWantedReplicas(),
                plan.getSafe(),
                plan.getReason(),
                List.copyOf(copies),
                Duration.ofSeconds(seconds));
    }

    private MovePlan.Copy copy(String node, List<Partition> moves) {
        GetUsageResponse disk = disks.getOrDefault(node, GetUsageResponse.getDefaultInstance());
        long bytes = moves.stream().mapToLong(this::sizeOf).sum();
        double keysPerPartition = disks.values().stream()
                .mapToDouble(GetUsageResponse::getKeysPerPartition)
                .filter(keys -> keys > 0)
                .average()
                .orElse(0);
        return new MovePlan.Copy(
                node,
                Math.round(inAveragePartitions(moves.size(), bytes) * keysPerPartition),
                bytes,
                disk.hasFreeBytes() ? OptionalLong.of(disk.getFreeBytes()) : OptionalLong.empty(),
                !disk.hasSpareBytes() || disk.getSpareBytes() >= bytes);
    }

    /** Bytes are rough, so they count only if the partitions differ much, as when one has a whole database. */
    private double inAveragePartitions(int partitions, long bytes) {
        LongSummaryStatistics sizes = disks.values().stream()
                .flatMap(disk -> disk.getPartitionsList().stream())
                .mapToLong(PartitionUsage::getBytes)
                .summaryStatistics();
        return sizes.getMax() > Math.max(SIGNIFICANT_BYTES, 2 * sizes.getAverage())
                ? bytes / sizes.getAverage()
                : partitions;
    }

    /** Of all nodes that copy partitions, or have finished their part of the same plan, in order of name. */
    List<MoveStatus.Progress> progress(PartitionLayout layout) {
        SortedMap<String, List<Partition>> copying =
                byReceiver(layout.partitions().stream().filter(each -> each.phase() == PartitionLayout.Phase.JOINING));
        Set<Long> plans = new HashSet<>();
        copying.forEach((node, moves) ->
                moves.forEach(move -> plans.add(replica(node, move).getMadeUnder())));
        plans.remove(0L);
        Duration elapsed = layout.awaited().stream()
                .filter(awaited -> awaited.reason() == PartitionLayout.Awaited.Reason.COPIES_DATA)
                .map(PartitionLayout.Awaited::since)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        disks.keySet().forEach(node -> copying.putIfAbsent(node, List.of()));
        List<MoveStatus.Progress> all = new ArrayList<>();
        copying.forEach((node, moves) -> {
            long copied = replicas.getOrDefault(node, Map.of()).values().stream()
                    .filter(held -> plans.contains(held.getMadeUnder()))
                    .mapToLong(this::copiedOf)
                    .sum();
            long left = moves.stream()
                    .mapToLong(move ->
                            Math.max(0, sizeOf(move) - replica(node, move).getBytes()))
                    .sum();
            if (copied > 0 || !moves.isEmpty()) {
                all.add(new MoveStatus.Progress(node, moves.size(), copied, copied + left, elapsed));
            }
        });
        return List.copyOf(all);
    }

    private static SortedMap<String, List<Partition>> byReceiver(Stream<Partition> moves) {
        SortedMap<String, List<Partition>> byNode = new TreeMap<>();
        moves.forEach(move -> move.to()
                .forEach(node ->
                        byNode.computeIfAbsent(node, first -> new ArrayList<>()).add(move)));
        return byNode;
    }

    /** An empty one if the node has none. */
    private PartitionUsage replica(String node, Partition move) {
        return replicas.getOrDefault(node, Map.of()).getOrDefault(move.number(), PartitionUsage.getDefaultInstance());
    }

    /** About how many bytes a partition has: as many as at the previous replica that has the most of it. */
    private long sizeOf(Partition move) {
        return move.previous().stream()
                .mapToLong(node -> replica(node, move).getBytes())
                .max()
                .orElse(0);
    }

    /**
     * The bytes of a new replica, up to those of an older one: the engine counts copied rows twice until it compacts.
     */
    private long copiedOf(PartitionUsage replica) {
        return Math.min(
                replica.getBytes(),
                replicas.values().stream()
                        .flatMap(held -> Stream.ofNullable(held.get(replica.getPartition())))
                        .filter(other -> other.getMadeUnder() < replica.getMadeUnder())
                        .mapToLong(PartitionUsage::getBytes)
                        .max()
                        .orElse(Long.MAX_VALUE));
    }
}
