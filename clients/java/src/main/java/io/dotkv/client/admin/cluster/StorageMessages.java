package io.dotkv.client.admin.cluster;

import io.dotkv.client.data.Bytes;
import io.dotkv.proto.replication.v1.Contact;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.Convergence;
import io.dotkv.proto.replication.v1.ConvergingNode;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.Load;
import io.dotkv.proto.storage.v1.Memory;
import io.dotkv.proto.storage.v1.Room;
import io.dotkv.proto.storage.v1.StorageHealth;
import io.dotkv.proto.storage.v1.Transfers;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decodes what storages say of themselves, and what scrubs and convergence find in them. */
final class StorageMessages {
    private StorageMessages() {}

    static StorageReport decode(DescribeResponse storage) {
        StorageHealth health = storage.getHealth();
        return new StorageReport(
                storage.getVersion(),
                formatOf(storage),
                Collections.unmodifiableSortedMap(new TreeMap<>(storage.getSettingsMap())),
                storage.getBoot(),
                storage.getEngine(),
                storage.getDurability(),
                contents(storage),
                new StorageReport.Siblings(
                        storage.getConflicts(), storage.getMostSiblings(), storage.getSiblingsRefused()),
                new StorageReport.Damage(
                        health.getRowsDamaged(),
                        health.getRowsMended(),
                        health.getIsRebuiltAtStart(),
                        health.getPossibleLoss()),
                storage.hasLoad() ? Optional.of(decode(storage.getLoad())) : Optional.empty(),
                Optional.of(decode(storage.getMemory())).filter(memory -> memory.limitBytes() > 0));
    }

    /** Nodes of the formats 1 and 2 do not report it. Of these, only the second report their load. */
    private static int formatOf(DescribeResponse storage) {
        return storage.getFormat() > 0 ? storage.getFormat() : storage.hasLoad() ? 2 : 1;
    }

    private static StorageReport.Contents contents(DescribeResponse storage) {
        Map<Integer, Long> hints = new LinkedHashMap<>();
        storage.getHintsList().forEach(kept -> hints.put(kept.getNodeNumber(), kept.getCount()));
        return new StorageReport.Contents(
                storage.getPartitions(),
                storage.getPartitionsNotVoting(),
                storage.getKeysEstimate(),
                storage.getDiskBytes(),
                Collections.unmodifiableMap(hints),
                storage.getHintBytes());
    }

    private static StorageReport.Load decode(Load load) {
        return new StorageReport.Load(
                load.getRequests(),
                load.getQueued(),
                load.hasFreeBytes() ? OptionalLong.of(load.getFreeBytes()) : OptionalLong.empty(),
                load.hasTransfers() ? Optional.of(decode(load.getTransfers())) : Optional.empty(),
                load.hasRoom() ? Optional.of(decode(load.getRoom())) : Optional.empty());
    }

    private static StorageReport.Transfers decode(Transfers copied) {
        return new StorageReport.Transfers(
                copied.getBytesIn(), copied.getPartitionsIn(), copied.getBytesOut(), copied.getPartitionsOut());
    }

    private static StorageReport.Room decode(Room room) {
        return new StorageReport.Room(room.getUsedBytes(), room.getCapacityBytes(), room.getReserveBytes());
    }

    private static StorageReport.Memory decode(Memory memory) {
        return new StorageReport.Memory(
                memory.getLimitBytes(),
                memory.getHeapBytes(),
                memory.getBlockCacheBytes(),
                memory.getMemtableBytes(),
                memory.getNetworkBytes());
    }

    static ConvergeResult decode(ConvergeResponse response) {
        return new ConvergeResult(
                response.getConvergence() == Convergence.CONVERGED,
                Bytes.copyOf(response.getGoal().toByteArray()),
                response.getNodesList().stream().map(StorageMessages::decode).toList());
    }

    private static ConvergeResult.Distance decode(ConvergingNode node) {
        return new ConvergeResult.Distance(
                node.getNode(),
                node.getContact() == Contact.REACHED,
                node.hasMissingEvents() ? OptionalLong.of(node.getMissingEvents()) : OptionalLong.empty(),
                node.hasMissingPartitions() ? OptionalInt.of(node.getMissingPartitions()) : OptionalInt.empty());
    }

    /** @param earlier the findings of the messages before it */
    static ScrubResult decode(ScrubResponse news, List<ScrubResult.Finding> earlier) {
        Stream<ScrubResult.Finding> found = news.getFindingsList().stream()
                .map(each -> new ScrubResult.Finding(each.getPartition(), each.getSentence()));
        return new ScrubResult(
                news.getIsOver(),
                news.getPartitions(),
                news.getPartitionsDone(),
                news.getPartitionsNotCompared(),
                news.getRows(),
                news.getBytes(),
                news.getDamagedRows(),
                news.getUnreadable(),
                news.getDifferences(),
                news.getMended(),
                news.getUndecided(),
                Stream.concat(earlier.stream(), found).toList());
    }
}
