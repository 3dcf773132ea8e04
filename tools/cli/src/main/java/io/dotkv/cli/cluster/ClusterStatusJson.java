package io.dotkv.cli.cluster;

import io.dotkv.cli.format.Fields;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.admin.cluster.ClusterHealth;
import io.dotkv.client.admin.cluster.ClusterStatus;
import io.dotkv.client.admin.cluster.NodeLag;
import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.cluster.PartitionLayout;
import io.dotkv.client.admin.cluster.StorageReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats the status of a cluster as JSON. */
final class ClusterStatusJson {
    private ClusterStatusJson() {}

    static Fields of(ClusterHealth health, SecurityReport security, RegionOverview regions) {
        Fields json = regions.addTo(of(health.status(), health.verdict().text(), security, regions));
        return health.verdict()
                .regional()
                .map(here -> json.with("region", here.region())
                        .with("servesLocally", here.withoutLocalQuorum() == 0)
                        .with("alone", here.isAlone())
                        .with("unreachedRegions", here.unreached()))
                .orElse(json);
    }

    private static Fields of(ClusterStatus status, String verdict, SecurityReport security, RegionOverview regions) {
        PartitionLayout layout = status.moves().layout();
        Fields json = new Fields()
                .with("serves", status.serves())
                .with("verdict", verdict)
                .with("whole", status.isWhole())
                .with(
                        "partitionsWithOneCopy",
                        status.availability()
                                .map(all -> all.singleCopies().partitions())
                                .orElse(0))
                .with("mixed", status.isMixed())
                .with(
                        "oldestMissingMillis",
                        LagReport.oldest(status.nodes())
                                .map(oldest -> oldest.getValue().toMillis()))
                .with(
                        "nodes",
                        status.nodes().stream()
                                .map(node -> regions.withRegion(node(node, layout), node.node()))
                                .toList());
        return new MovesStatus(status.moves())
                .addTo(json)
                .with("security", security.json())
                .with(
                        "mismatches",
                        status.mismatches().stream().map(ClusterJson::of).toList())
                .with("movesPaused", layout.isPaused())
                .with(
                        "departed",
                        status.departed().stream().map(ClusterJson::of).toList());
    }

    private static Fields node(NodeReport node, PartitionLayout layout) {
        Fields json = new Fields()
                .with("node", node.node())
                .with("up", node.isUp())
                .with("answered", node.view().isPresent())
                .with("at", node.address())
                .with("placed", layout.places(node.node()))
                .with("lacks", node.lag().map(ClusterStatusJson::lag));
        return node.storage().map(storage -> withStorage(json, storage)).orElse(json);
    }

    private static Fields lag(NodeLag lag) {
        return new Fields()
                .with("events", lag.events())
                .with("partitions", lag.partitions())
                .with("oldestMillis", lag.oldest().map(Duration::toMillis))
                .with("known", lag.isKnown())
                .with("notKnownForMillis", lag.unknownSince().map(Duration::toMillis));
    }

    private static Fields withStorage(Fields json, StorageReport storage) {
        StorageReport.Contents held = storage.contents();
        List<Fields> hints = new ArrayList<>();
        held.hints()
                .forEach((number, count) ->
                        hints.add(new Fields().with("nodeNumber", number).with("count", count)));
        return json.with("version", storage.version())
                .with("settings", storage.settings())
                .with("boot", storage.boot())
                .with("partitions", held.partitions())
                .with("partitionsNotVoting", held.partitionsNotVoting())
                .with("diskBytes", held.diskBytes())
                .with("engine", storage.engine())
                .with("durability", storage.durability())
                .with("conflicts", storage.siblings().conflicts())
                .with("mostSiblings", storage.siblings().most())
                .with("siblingsRefused", storage.siblings().refusedPuts())
                .with("keysEstimate", held.keys())
                .with("hints", hints)
                .with("hintBytes", held.hintBytes())
                .with("format", storage.format())
                .with("coordinates", storage.boot() > 0)
                .with("possibleLoss", storage.damage().possibleLoss())
                .with("rowsDamaged", storage.damage().damagedRows())
                .with("rowsMended", storage.damage().repairedRows())
                .with("filesAreRebuiltAtStart", storage.damage().hasUnreadableFiles())
                .with("load", storage.load().map(ClusterStatusJson::load))
                .with("memory", storage.memory().map(ClusterStatusJson::memory));
    }

    private static Fields load(StorageReport.Load load) {
        return new Fields()
                .with("requests", load.requests())
                .with("queued", load.queued())
                .with("freeBytes", load.freeBytes())
                .with("transfers", load.transfers().map(ClusterStatusJson::transfers))
                .with("room", load.room().map(ClusterStatusJson::room));
    }

    private static Fields transfers(StorageReport.Transfers copied) {
        return new Fields()
                .with("bytesIn", copied.bytesIn())
                .with("partitionsIn", copied.partitionsIn())
                .with("bytesOut", copied.bytesOut())
                .with("partitionsOut", copied.partitionsOut());
    }

    private static Fields room(StorageReport.Room room) {
        return new Fields()
                .with("usedBytes", room.usedBytes())
                .with("capacityBytes", room.capacityBytes())
                .with("reserveBytes", room.reserveBytes());
    }

    private static Fields memory(StorageReport.Memory memory) {
        return new Fields()
                .with("limitBytes", memory.limitBytes())
                .with("heapBytes", memory.heapBytes())
                .with("blockCacheBytes", memory.blockCacheBytes())
                .with("memtableBytes", memory.memtableBytes())
                .with("networkBytes", memory.networkBytes());
    }
}
