package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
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
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            GetLayoutResponse layout =
                    client.read(ClusterServiceGrpc.getGetLayoutMethod(), GetLayoutRequest.getDefaultInstance());
            switch (output.form()) {
                case JSON -> console.out().println(Json.of(layout));
                case RAW ->
                    layout.getPartitionsList()
                            .forEach(partition -> console.out()
                                    .println(partition.getPartition() + "\t"
                                            + String.join(",", partition.getNodesList())));
                case TABLE -> table(client, layout);
            }
        }
        return ExitCode.OK;
    }

    private void table(Client client, GetLayoutResponse layout) throws CallFailed {
        Map<String, List<Integer>> groups = new TreeMap<>();
        for (PartitionReplicas partition : layout.getPartitionsList()) {
            groups.computeIfAbsent(String.join(" ", partition.getNodesList()), unseen -> new ArrayList<>())
                    .add(partition.getPartition());
        }
        Table table = new Table().row("REPLICAS", "COUNT", "PARTITIONS");
        groups.forEach((nodes, partitions) ->
                table.row(nodes, Integer.toString(partitions.size()), partitionNumbers(partitions)));
        table.printTo(console.out());
        if (layout.getPartitionsList().stream().anyMatch(partition -> partition.getNextCount() > 0)) {
            console.out().println();
        }
        new MovesStatus(client, ClusterSurvey.of(client), layout).printTo(console.out());
        console.say("layout version " + layout.getVersion() + ", " + layout.getPartitionsCount() + " partitions.");
    }

    private static String partitionNumbers(List<Integer> partitions) {
        StringBuilder text = new StringBuilder();
        partitions.stream()
                .limit(SHOWN)
                .forEach(partition -> text.append(partition).append(' '));
        return partitions.size() > SHOWN ? text + "…" : text.toString().strip();
    }
}
