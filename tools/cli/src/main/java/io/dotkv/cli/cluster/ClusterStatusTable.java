package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.ClusterStatus;
import io.dotkv.client.admin.cluster.DepartedNode;
import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.cluster.PartitionLayout;
import io.dotkv.client.admin.cluster.StorageReport;
import io.dotkv.kernel.NodeIdentity;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Prints the status of a cluster for people: a row for each node, and then a sentence for all that is unusual. */
record ClusterStatusTable(ClusterStatus status, SecurityReport security, RegionOverview regions) {
    void printTo(PrintStream out) {
        List<NodeReport> nodes = status.nodes();
        table().printTo(out);
        ofStorages(ClusterStatusTable::damage).forEach(out::println);
        ofStorages(ClusterStatusTable::full).forEach(out::println);
        ofStorages(ClusterStatusTable::hints).forEach(out::println);
        regions.printTo(out);
        out.println();
        regions.notes().forEach(out::println);
        status.mismatches().stream().map(this::sentence).forEach(out::println);
        tellMoves(out);
        status.views().getFirst().members().stream()
                .flatMap(member -> LeaveReport.sentence(member).stream())
                .forEach(out::println);
        // A new replica lacks old writes until it has copied them.
        if (status.moves().layout().partitions().stream()
                .noneMatch(each -> each.phase() == PartitionLayout.Phase.JOINING)) {
            LagReport.oldestSentence(nodes).ifPresent(out::println);
        }
        nodes.forEach(node -> LagReport.doubt(node).ifPresent(out::println));
        security.firstExpiry().ifPresent(out::println);
        security.warnings().forEach(out::println);
        NodeDifferences differences = new NodeDifferences(nodes);
        differences.ofSettings().forEach(out::println);
        ofStorages(ClusterStatusTable::siblings).forEach(out::println);
        differences.ofFormats().forEach(out::println);
    }

    private void tellMoves(PrintStream out) {
        MovesStatus moves = new MovesStatus(status.moves());
        moves.printTo(out);
        // A node that has lost data copies it although no partition moves.
        if (status.moves().layout().moving().isEmpty()) {
            ofStorages((node, storage) ->
                            storage.contents().partitionsNotVoting() > 0 ? moves.problemsOf(node) : Stream.empty())
                    .forEach(out::println);
        }
    }

    private Stream<String> ofStorages(BiFunction<String, StorageReport, Stream<String>> sentences) {
        return status.nodes().stream()
                .flatMap(node -> node.storage().stream().flatMap(storage -> sentences.apply(node.node(), storage)));
    }

    private Table table() {
        Table table = new Table()
                .row(regions.withColumn(
                        "REGION",
                        "NODE",
                        "IS",
                        "AT",
                        "BOOT",
                        "PARTITIONS",
                        "VOTING",
                        "LACKS",
                        "DISK",
                        "ENGINE",
                        "VERSION"));
        status.nodes().forEach(node -> row(table, node));
        for (DepartedNode gone : status.departed()) {
            String places = DepartedNodesReport.places(gone);
            addRow(table, gone.node(), DepartedNodesReport.words(gone), "-", "-", places, "-", "-", "-", "-", "-");
        }
        return table;
    }

    private void row(Table table, NodeReport node) {
        String lag = node.lag().map(LagReport::words).orElse("-");
        if (node.storage().isEmpty()) {
            addRow(
                    table,
                    node.node(),
                    state(node),
                    node.address(),
                    "-",
                    "-",
                    "-",
                    lag,
                    "-",
                    "storage does not answer",
                    "-");
            return;
        }
        StorageReport storage = node.storage().get();
        StorageReport.Contents held = storage.contents();
        addRow(
                table,
                node.node(),
                state(node),
                node.address(),
                Integer.toString(storage.boot()),
                Integer.toString(held.partitions()),
                Integer.toString(held.partitions() - held.partitionsNotVoting()),
                lag,
                String.format(Locale.ROOT, "%,.1f MB", held.diskBytes() / 1e6),
                storage.engine() + ", " + storage.durability()
                        + room(storage).map(ClusterStatusTable::fullness).orElse(""),
                storage.version().isEmpty() ? "-" : storage.version());
    }

    /** The first cell is the name of the node. */
    private void addRow(Table table, String... cells) {
        table.row(regions.withColumn(regions.regions().regionOf(cells[0]), cells));
    }

    private String state(NodeReport node) {
        if (node.view().isEmpty()) {
            return node.isUp() ? "up, not reached from here" : "down";
        }
        if (node.storage().isEmpty()) {
            return "up, storage unknown";
        }
        StorageReport.Contents held = node.storage().get().contents();
        if (held.partitions() == 0) {
            return status.moves().layout().places(node.node())
                    ? "up, waiting for assignment"
                    : "up, holds no partitions";
        }
        return held.partitionsNotVoting() > 0 ? "up, catching up" : "up";
    }

    private static Optional<StorageReport.Room> room(StorageReport storage) {
        return storage.load().flatMap(StorageReport.Load::room);
    }

    private static String fullness(StorageReport.Room room) {
        return ", " + 100 * room.usedBytes() / Math.max(1, room.capacityBytes()) + " % full";
    }

    private static Stream<String> full(String node, StorageReport storage) {
        return room(storage).stream()
                .filter(StorageReport.Room::isFull)
                .map(room -> node + " has used up its " + DisplayText.size(room.capacityBytes())
                        + " of memory for data, and refuses writes that add data. Delete keys, add nodes, "
                        + "or restart it with more --memory-mib, and more --block-cache-mib if that is set.");
    }

    private static Stream<String> damage(String node, StorageReport storage) {
        long rows = storage.damage().damagedRows();
        return Stream.of(
                        rows == 0
                                ? ""
                                : String.format(
                                        Locale.ROOT,
                                        "%s has %,d damaged rows, which wait for other nodes.",
                                        node,
                                        rows),
                        storage.damage().possibleLoss())
                .filter(sentence -> !sentence.isEmpty());
    }

    private static Stream<String> hints(String node, StorageReport storage) {
        long kept = storage.contents().hints().values().stream()
                .mapToLong(Long::longValue)
                .sum();
        return kept == 0
                ? Stream.empty()
                : Stream.of(node + " keeps " + DisplayText.count(kept, "write", "writes") + " ("
                        + DisplayText.size(storage.contents().hintBytes())
                        + ") for replicas on other nodes, and delivers them when these are back.");
    }

    private static Stream<String> siblings(String node, StorageReport storage) {
        StorageReport.Siblings siblings = storage.siblings();
        if (siblings.conflicts() == 0 && siblings.refusedPuts() == 0) {
            return Stream.empty();
        }
        String refused = siblings.refusedPuts() == 0
                ? ""
                : "; " + DisplayText.count(siblings.refusedPuts(), "put was", "puts were")
                        + " refused at the limit of values of a key";
        return Stream.of("Since " + node + " started, keys got siblings "
                + DisplayText.count(siblings.conflicts(), "time", "times") + " there, at most "
                + siblings.most() + " values at once" + refused + ".");
    }

    private String sentence(ClusterInfo.Mismatch taken) {
        boolean isForeign =
                !taken.foundClusterId().equals(status.views().getFirst().clusterId());
        return "At " + taken.address() + ", the address of " + taken.node() + ", answers "
                + new NodeIdentity("", taken.foundNode()) + (isForeign ? " of another cluster" : "")
                + ". It gets no data and counts in no quorum as " + taken.node() + ". Start " + taken.node()
                + " at a free address.";
    }
}
