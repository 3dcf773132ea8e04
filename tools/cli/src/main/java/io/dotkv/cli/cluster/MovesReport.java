package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.MovePlan;
import io.dotkv.client.admin.cluster.PartitionLayout;
import io.dotkv.client.admin.cluster.PartitionLayout.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats moves of partitions, those that are planned and those that are in progress. Pure. */
final class MovesReport {
    private static final int MOST_ROWS = 20;

    private final SortedMap<MoveGroup, Integer> groups = new TreeMap<>(MoveGroup.ORDER);

    /** What partitions have in common that move in the same way. */
    private record MoveGroup(List<String> from, List<String> to, Phase phase) {
        static final Comparator<MoveGroup> ORDER = Comparator.comparing((MoveGroup group) -> names(group.to))
                .thenComparing(group -> names(group.from))
                .thenComparing(MoveGroup::phase);
    }

    MovesReport(List<PartitionLayout.Partition> moves) {
        moves.forEach(move -> groups.merge(new MoveGroup(move.from(), move.to(), move.phase()), 1, Integer::sum));
    }

    private static String names(List<String> nodes) {
        return nodes.isEmpty() ? "-" : String.join(" ", nodes);
    }

    /** From which members to which others they move, and how far they are. */
    Table table() {
        boolean hasBegun = groups.keySet().stream().anyMatch(group -> group.phase() != Phase.STABLE);
        int columns = hasBegun ? 4 : 3;
        Table table = new Table();
        row(table, columns, "FROM", "TO", "PARTITIONS", "PHASE");
        groups.entrySet().stream().limit(MOST_ROWS).forEach(entry -> {
            MoveGroup group = entry.getKey();
            row(
                    table,
                    columns,
                    names(group.from()),
                    names(group.to()),
                    Integer.toString(entry.getValue()),
                    group.phase().name().toLowerCase(Locale.ROOT));
        });
        if (groups.size() > MOST_ROWS) {
            row(table, columns, "…", "…", "…", "…");
        }
        return table;
    }

    private static void row(Table table, int columns, String... cells) {
        table.row(Stream.of(cells).limit(columns).toArray(String[]::new));
    }

    /** The same for programs. */
    List<Fields> json() {
        List<Fields> json = new ArrayList<>();
        groups.forEach((group, count) -> json.add(new Fields()
                .with("from", group.from())
                .with("to", group.to())
                .with("phase", Fields.constant(group.phase(), "MOVE_PHASE"))
                .with("partitions", count)));
        return json;
    }

    /** Why partitions wait for a member. */
    static String sentence(PartitionLayout.Awaited awaited) {
        String node = awaited.node();
        String partitions = DisplayText.count(awaited.partitions(), "partition", "partitions");
        String since = DisplayText.span(awaited.since().toMillis());
        return switch (awaited.reason()) {
            case COPIES_DATA -> node + " copies the data of " + partitions + ", for " + since + " so far.";
            case HANDS_OVER -> node + " hands over " + partitions + ", for " + since + " so far.";
            case NOT_ALIVE ->
                partitions + " cannot move on without " + node + ", which has not been alive for " + since
                        + ". Start it, or remove it with \"dotkv cluster remove " + node + "\".";
            case UNKNOWN -> partitions + " wait for " + node + ".";
        };
    }

    /** What a node would copy, and whether that fits. */
    static String sentence(MovePlan.Copy copy) {
        String copies = copy.node() + " would copy about " + DisplayText.count(copy.keys(), "key", "keys") + " in "
                + DisplayText.size(copy.bytes());
        return copy.freeBytes().isEmpty()
                ? copies + "."
                : copies + (copy.fits() ? ", and has " : ". Its disk has too little space: ")
                        + DisplayText.size(copy.freeBytes().getAsLong()) + " free.";
    }

    /** A sentence for each disk that has too little space for a plan. */
    static List<String> lackOfSpace(MovePlan plan) {
        return plan.copies().stream()
                .filter(copy -> !copy.fits())
                .map(MovesReport::sentence)
                .toList();
    }
}
