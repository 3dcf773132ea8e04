package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MoveSettings;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import io.dotkv.proto.cluster.v1.ProposeRequest.MovePartitions;
import io.dotkv.proto.cluster.v1.ProposeRequest.MovingPartitions;
import io.dotkv.proto.cluster.v1.ProposeRequest.SetMoves;
import io.dotkv.proto.cluster.v1.ProposeRequest.SetWantedReplicas;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Changes of the layout, between messages and the core. Decoding refuses with an {@link IllegalArgumentException}. */
final class LayoutChangeCodec {
    private LayoutChangeCodec() {}

    static void encode(LayoutChange change, ProposeRequest.Builder request) {
        switch (change) {
            case LayoutChange.Move move -> {
                MovePartitions.Builder message =
                        request.getMovePartitionsBuilder().setAfter(move.after());
                move.targets()
                        .forEach((partition, target) -> message.addMovesBuilder()
                                .setPartition(partition.number())
                                .addAllNumbers(target));
            }
            case LayoutChange.Advance advance -> request.setAdvanceMoves(encode(advance.after(), advance.partitions()));
            case LayoutChange.Abort abort -> request.setAbortMoves(encode(abort.after(), abort.partitions()));
            case LayoutChange.SetWantedReplicas set ->
                request.getSetWantedReplicasBuilder().setBefore(set.before()).setReplicas(set.wanted());
            case LayoutChange.SetHome set ->
                request.getSetHomeBuilder().setAfter(set.after()).setNumber(set.member());
            case LayoutChange.SetMoves set ->
                request.getSetMovesBuilder().setBefore(encode(set.before())).setWanted(encode(set.wanted()));
        }
    }

    private static MovingPartitions encode(long after, List<PartitionId> partitions) {
        return MovingPartitions.newBuilder()
                .setAfter(after)
                .addAllPartitions(partitions.stream().map(PartitionId::number).toList())
                .build();
    }

    static LayoutChange decode(MovePartitions message) {
        SortedMap<PartitionId, List<Integer>> targets = new TreeMap<>();
        for (MovePartitions.Move move : message.getMovesList()) {
            if (targets.put(new PartitionId(move.getPartition()), List.copyOf(move.getNumbersList())) != null) {
                throw new IllegalArgumentException("partition " + move.getPartition() + " is to move twice");
            }
        }
        return new LayoutChange.Move(message.getAfter(), targets);
    }

    static LayoutChange decode(SetWantedReplicas message) {
        return new LayoutChange.SetWantedReplicas(message.getBefore(), message.getReplicas());
    }

    static LayoutChange decode(ProposeRequest.SetHome message) {
        return new LayoutChange.SetHome(message.getAfter(), message.getNumber());
    }

    static LayoutChange decode(SetMoves message) {
        return new LayoutChange.SetMoves(decode(message.getBefore()), decode(message.getWanted()));
    }

    static io.dotkv.proto.cluster.v1.MoveSettings encode(MoveSettings settings) {
        return io.dotkv.proto.cluster.v1.MoveSettings.newBuilder()
                .setPaused(settings.isPaused())
                .setBytesPerSecond(settings.bytesPerSecond())
                .build();
    }

    private static MoveSettings decode(io.dotkv.proto.cluster.v1.MoveSettings message) {
        return new MoveSettings(message.getPaused(), message.getBytesPerSecond());
    }

    static LayoutChange decode(MovingPartitions message, BiFunction<Long, List<PartitionId>, LayoutChange> change) {
        List<PartitionId> partitions = message.getPartitionsList().stream()
                .distinct()
                .map(PartitionId::new)
                .toList();
        if (partitions.size() < message.getPartitionsCount()) {
            throw new IllegalArgumentException("a partition is named twice");
        }
        return change.apply(message.getAfter(), partitions);
    }
}
