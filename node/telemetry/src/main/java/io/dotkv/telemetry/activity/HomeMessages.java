package io.dotkv.telemetry.activity;

import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.Timestamp;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.node.v1.ChangeOfHome;
import io.dotkv.proto.node.v1.NodeHome;
import io.dotkv.proto.node.v1.RegionHomes;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.HomeChange;
import io.dotkv.replication.api.HomeHistory;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The messages of {@code GetHomes}. */
final class HomeMessages {
    private HomeMessages() {}

    static RegionHomes encode(HomeCensus census) {
        SortedMap<NodeId, NodeHome.Builder> byNode = new TreeMap<>();
        census.homes()
                .forEach((partition, home) -> byNode.computeIfAbsent(
                                home, _ -> NodeHome.newBuilder().setNode(home.name()))
                        .addPartitions(partition.number()));
        RegionHomes.Builder region =
                RegionHomes.newBuilder().setPartitionsVacant(census.vacant()).setPartitionsUnknown(census.unknown());
        byNode.values().forEach(region::addHomes);
        return region.build();
    }

    static List<ChangeOfHome> encode(HomeHistory history) {
        return history.changes().stream().map(HomeMessages::encode).toList();
    }

    private static ChangeOfHome encode(HomeChange change) {
        Instant seen = Instant.ofEpochMilli(change.wallMillis());
        return ChangeOfHome.newBuilder()
                .setSeenAt(
                        Timestamp.newBuilder().setSeconds(seen.getEpochSecond()).setNanos(seen.getNano()))
                .setFromNode(change.from().name())
                .setToNode(change.to().name())
                .setHandover(change.isHandover())
                .setWaitedMillis(change.waitedMillis())
                .addAllPartitions(
                        change.partitions().stream().map(PartitionId::number).toList())
                .build();
    }

    static HomeChange decode(ChangeOfHome change) {
        Timestamp seen = change.getSeenAt();
        return new HomeChange(
                Instant.ofEpochSecond(seen.getSeconds(), seen.getNanos()).toEpochMilli(),
                new NodeId(change.getFromNode()),
                new NodeId(change.getToNode()),
                change.getHandover(),
                change.getWaitedMillis(),
                ImmutableSortedSet.copyOf(change.getPartitionsList().stream()
                        .map(PartitionId::new)
                        .toList()));
    }
}
