package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv cluster layout}. */
@Command(
        name = "layout",
        description = "Shows which nodes hold which partitions, the preferred coordinator first, and which "
                + "partitions move to other nodes.",
        footer = "%n--output raw prints one line per partition: its number, a tab, the nodes that answer reads, "
                + "separated by commas.")
final class ClusterLayoutCommand extends ConsoleCommand {
    private static final int SHOWN = 12;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            ClusterAdmin cluster = db.admin().cluster();
            PartitionLayout layout = cluster.layout();
            switch (output.form()) {
                case JSON -> console.out().println(Json.lines(ClusterJson.of(layout)));
                case RAW ->
                    layout.partitions()
                            .forEach(partition -> console.out()
                                    .println(partition.number() + "\t" + String.join(",", partition.nodes())));
                case TABLE -> table(cluster, layout);
            }
        }
        return ExitCode.OK;
    }

    private void table(ClusterAdmin cluster, PartitionLayout layout) {
        Map<String, List<Integer>> groups = new TreeMap<>();
        for (PartitionLayout.Partition partition : layout.partitions()) {
            groups.computeIfAbsent(String.join(" ", partition.nodes()), unseen -> new ArrayList<>())
                    .add(partition.number());
        }
        Table table = new Table().row("REPLICAS", "COUNT", "PARTITIONS");
        groups.forEach((nodes, partitions) ->
                table.row(nodes, Integer.toString(partitions.size()), partitionNumbers(partitions)));
        table.printTo(console.out());
        if (!layout.moving().isEmpty()) {
            console.out().println();
        }
        new MovesStatus(cluster.moves(layout)).printTo(console.out());
        console.say("layout version " + layout.version() + ", "
                + layout.partitions().size() + " partitions.");
    }

    private static String partitionNumbers(List<Integer> partitions) {
        StringBuilder text = new StringBuilder();
        partitions.stream()
                .limit(SHOWN)
                .forEach(partition -> text.append(partition).append(' '));
        return partitions.size() > SHOWN ? text + "…" : text.toString().strip();
    }
}
