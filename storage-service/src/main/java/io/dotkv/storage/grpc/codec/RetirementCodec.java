package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.PartitionEnd;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts the agreed retirements to messages and back: one for each node. */
final class RetirementCodec {
    private RetirementCodec() {}

    static List<io.dotkv.proto.storage.v1.Retirement> encode(Retirements retirements) {
        return Stream.concat(retirements.floors().keySet().stream(), retirements.pending().keySet().stream())
                .distinct()
                .sorted()
                .map(node -> encode(retirements, node))
                .toList();
    }

    private static io.dotkv.proto.storage.v1.Retirement encode(Retirements retirements, int node) {
        var message =
                io.dotkv.proto.storage.v1.Retirement.newBuilder().setNode(node).setFloor(retirements.floorOf(node));
        retirements.of(node).ifPresent(pending -> {
            message.setAttempt(pending.attempt())
                    .setBelow(pending.first().boot())
                    .setCommitted(pending.isCommitted());
            pending.ends()
                    .forEach((partition, dots) -> message.addEnds(PartitionEnd.newBuilder()
                            .setPartition(partition.number())
                            .setDots(AlgebraCodec.encode(dots))));
        });
        return message.build();
    }

    static Retirements decode(long version, List<io.dotkv.proto.storage.v1.Retirement> messages)
            throws MalformedException {
        Retirements retirements = Retirements.NONE.at(version);
        try {
            for (var message : messages) {
                if (message.getFloor() != 1) {
                    retirements = retirements.withFloor(new Actor(message.getNode(), message.getFloor()));
                }
                if (message.getAttempt() != 0) {
                    retirements = retirements.with(pending(message));
                }
            }
            return retirements;
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    private static Retirement pending(io.dotkv.proto.storage.v1.Retirement message) throws MalformedException {
        SortedMap<PartitionId, DotSet> ends = new TreeMap<>();
        for (PartitionEnd end : message.getEndsList()) {
            ends.put(StorageRequestCodec.partition(end.getPartition()), AlgebraCodec.decode(end.getDots()));
        }
        return new Retirement(
                new Actor(message.getNode(), message.getBelow()),
                message.getAttempt(),
                message.getCommitted() ? Retirement.State.COMMITTED : Retirement.State.OPEN,
                ends);
    }
}
