package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import io.dotkv.proto.storage.v1.Load;
import io.dotkv.proto.storage.v1.PartitionUsage;
import io.dotkv.proto.storage.v1.Transfers;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageUse;
import io.dotkv.storage.api.engine.Room;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the used space and the load of a storage to messages and back. */
public final class UsageCodec {
    private UsageCodec() {}

    public static GetUsageResponse encode(StorageUse usage) {
        GetUsageResponse.Builder response = GetUsageResponse.newBuilder().setKeysPerPartition(usage.keysPerPartition());
        if (usage.freeBytes() < Long.MAX_VALUE) {
            response.setFreeBytes(usage.freeBytes()).setSpareBytes(usage.spareBytes());
        }
        usage.partitions()
                .forEach((partition, held) -> response.addPartitionsBuilder()
                        .setPartition(partition.number())
                        .setBytes(held.bytes())
                        .setMadeUnder(held.madeUnder()));
        return response.build();
    }

    public static StorageUse decode(GetUsageResponse response) throws MalformedException {
        SortedMap<PartitionId, StorageUse.Partition> partitions = new TreeMap<>();
        for (PartitionUsage usage : response.getPartitionsList()) {
            partitions.put(
                    StorageRequestCodec.partition(usage.getPartition()),
                    new StorageUse.Partition(usage.getBytes(), usage.getMadeUnder()));
        }
        return new StorageUse(
                response.hasFreeBytes() ? response.getFreeBytes() : Long.MAX_VALUE,
                response.getKeysPerPartition(),
                partitions);
    }

    static Load encode(StorageDescription.Load load) {
        Load.Builder encoded = Load.newBuilder().setRequests(load.requests()).setQueued(load.queued());
        if (load.freeBytes() < Long.MAX_VALUE) {
            encoded.setFreeBytes(load.freeBytes());
        }
        if (load.room().isLimited()) {
            encoded.getRoomBuilder()
                    .setUsedBytes(load.room().usedBytes())
                    .setCapacityBytes(load.room().capacityBytes())
                    .setReserveBytes(load.room().reserveBytes());
        }
        encoded.getTransfersBuilder()
                .setBytesIn(load.transfers().bytesIn())
                .setPartitionsIn(load.transfers().partitionsIn())
                .setBytesOut(load.transfers().bytesOut())
                .setPartitionsOut(load.transfers().partitionsOut());
        return encoded.build();
    }

    static StorageDescription.Load decode(Load load) {
        Transfers transfers = load.getTransfers();
        return new StorageDescription.Load(
                load.getRequests(),
                load.getQueued(),
                load.hasFreeBytes() ? load.getFreeBytes() : Long.MAX_VALUE,
                new StorageDescription.Transfers(
                        transfers.getBytesIn(),
                        transfers.getPartitionsIn(),
                        transfers.getBytesOut(),
                        transfers.getPartitionsOut()),
                load.hasRoom()
                        ? new Room(
                                load.getRoom().getUsedBytes(),
                                load.getRoom().getCapacityBytes(),
                                load.getRoom().getReserveBytes())
                        : Room.UNLIMITED);
    }
}
