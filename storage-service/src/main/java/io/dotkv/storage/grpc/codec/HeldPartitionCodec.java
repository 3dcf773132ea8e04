package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.RegionalPeers;
import io.dotkv.storage.api.HeldPartition;
import java.util.List;
import java.util.Optional;

/** Converts the partitions of an assignment to messages and back. */
final class HeldPartitionCodec {
    private HeldPartitionCodec() {}

    static io.dotkv.proto.storage.v1.HeldPartition encode(HeldPartition held) {
        var message = io.dotkv.proto.storage.v1.HeldPartition.newBuilder()
                .setPartition(held.partition().number())
                .setPlacement(held.placement())
                .setJoining(held.joining())
                .addAllPeers(held.peers())
                .addAllDonors(held.donors().nodes())
                .setDonorsNeeded(held.donors().needed());
        held.regional().ifPresent(regional -> {
            RegionalPeers.Builder peers = message.getRegionalBuilder()
                    .addAllDonors(regional.donors().nodes())
                    .setDonorsNeeded(regional.donors().needed())
                    .addAllNear(regional.near())
                    .setMovingToSurvivors(regional.isMovingToSurvivors());
            regional.far().forEach(region -> peers.addFarBuilder().addAllPeers(region));
        });
        return message.build();
    }

    static HeldPartition decode(io.dotkv.proto.storage.v1.HeldPartition held) throws MalformedException {
        return new HeldPartition(
                StorageRequestCodec.partition(held.getPartition()),
                StorageRequestCodec.placement(held.getPlacement()),
                held.getJoining(),
                held.getPeersList(),
                donors(held.getDonorsList(), held.getDonorsNeeded()),
                held.hasRegional() ? Optional.of(decode(held.getRegional())) : Optional.empty());
    }

    private static HeldPartition.Regional decode(RegionalPeers peers) throws MalformedException {
        return new HeldPartition.Regional(
                donors(peers.getDonorsList(), peers.getDonorsNeeded()),
                peers.getNearList(),
                peers.getFarList().stream()
                        .map(RegionalPeers.Region::getPeersList)
                        .toList(),
                peers.getMovingToSurvivors());
    }

    private static HeldPartition.Donors donors(List<Integer> nodes, int needed) throws MalformedException {
        return new HeldPartition.Donors(nodes, StorageRequestCodec.notNegative("donors_needed", needed));
    }
}
