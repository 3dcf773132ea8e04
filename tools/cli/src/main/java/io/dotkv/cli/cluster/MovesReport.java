package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats moves of partitions, those that are planned and those that are in progress. Pure. */
public final class MovesReport {
    private static final int MOST_ROWS = 20;

    private final int partitions;
    private final SortedMap<MoveGroup, Integer> groups = new TreeMap<>(MoveGroup.ORDER);

    /**
     * What partitions have in common that move in the same way.
     *
     * @param from the members that hold them before the move alone, by name
     * @param to the members that hold them after it alone
     */
    private record MoveGroup(List<String> from, List<String> to, MovePhase phase) {
        static final Comparator<MoveGroup> ORDER = Comparator.comparing((MoveGroup group) -> names(group.to))
                .thenComparing(group -> names(group.from))
                .thenComparing(MoveGroup::phase);

        static MoveGroup of(PartitionReplicas partition) {
            return new MoveGroup(
                    without(partition.getPreviousList(), partition.getNextList()),
                    without(partition.getNextList(), partition.getPreviousList()),
                    partition.getPhase());
        }

        private static List<String> without(List<String> nodes, List<String> others) {
            return nodes.stream()
                    .filter(node -> !others.contains(node))
                    .sorted()
                    .toList();
        }

        static String names(List<String> nodes) {
            return nodes.isEmpty() ? "-" : String.join(" ", nodes);
        }
    }

    /** The moves among these partitions. */
    public MovesReport(Collection<PartitionReplicas> all) {
        List<PartitionReplicas> moving =
                all.stream().filter(partition -> partition.getNextCount() > 0).toList();
        this.partitions = moving.size();
        moving.forEach(partition -> groups.merge(MoveGroup.of(partition), 1, Integer::sum));
    }

    /** These moves by the nodes that get a replica, in order of name. */
    static SortedMap<String, List<PartitionReplicas>> byReceiver(Stream<PartitionReplicas> moves) {
        SortedMap<String, List<PartitionReplicas>> byNode = new TreeMap<>();
        moves.forEach(move -> MoveGroup.of(move)
                .to()
                .forEach(node ->
                        byNode.computeIfAbsent(node, first -> new ArrayList<>()).add(move)));
        return byNode;
    }

    /** The number of partitions that move. */
    public int partitions() {
        return partitions;
    }

    /** From which members to which others they move, and how far they are. */
    public Table table() {
        boolean hasBegun = groups.keySet().stream().anyMatch(group -> group.phase() != MovePhase.STABLE);
        int columns = hasBegun ? 4 : 3;
        Table table = new Table();
        row(table, columns, "FROM", "TO", "PARTITIONS", "PHASE");
        groups.entrySet().stream().limit(MOST_ROWS).forEach(entry -> {
            MoveGroup group = entry.getKey();
            row(
                    table,
                    columns,
                    MoveGroup.names(group.from()),
                    MoveGroup.names(group.to()),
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
    public List<Map<String, Object>> json() {
        List<Map<String, Object>> json = new ArrayList<>();
        groups.forEach((group, count) -> {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("from", group.from());
            fields.put("to", group.to());
            fields.put("phase", group.phase());
            fields.put("partitions", count);
            json.add(fields);
        });
        return json;
    }

    /** Why partitions wait for a member. */
    public static String sentence(AwaitedMember awaited) {
        String node = awaited.getNode();
        String partitions = DisplayText.count(awaited.getPartitions(), "partition", "partitions");
        String since = DisplayText.span(awaited.getSinceMillis());
        return switch (awaited.getReason()) {
            case COPIES_DATA -> node + " copies the data of " + partitions + ", for " + since + " so far.";
            case HANDS_OVER -> node + " hands over " + partitions + ", for " + since + " so far.";
            case NOT_ALIVE ->
                partitions + " cannot move on without " + node + ", which has not been alive for " + since
                        + ". Start it, or remove it with \"dotkv cluster remove " + node + "\".";
            case AWAITED_REASON_UNSPECIFIED, UNRECOGNIZED -> partitions + " wait for " + node + ".";
        };
    }
}
