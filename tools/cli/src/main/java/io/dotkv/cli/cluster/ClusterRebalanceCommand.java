package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.MovePlan;
import io.dotkv.client.admin.cluster.PlannedChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster rebalance}. */
@Command(
        name = "rebalance",
        description = {
            "Starts to move the partitions that \"dotkv cluster plan\" shows.",
            "Nodes do this by themselves some seconds after a change, unless they run with --layout manual."
        })
final class ClusterRebalanceCommand extends WriteCommand {
    @Option(
            names = "--plan",
            paramLabel = "ID",
            description = "Do exactly what \"dotkv cluster plan\" has shown under this id, or nothing.")
    private String plan = "";

    @Option(
            names = "--force",
            description =
                    "Proceed although a disk has too little space, or the moves have to wait for nodes that are down.")
    private boolean force;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            ClusterAdmin cluster = db.admin().cluster();
            List<String> objections = force ? List.of() : objections(cluster.plan(PlannedChange.NONE));
            if (!objections.isEmpty()) {
                console.say(String.join(" ", objections) + " Nothing moves; --force overrides this.");
                return ExitCode.REFUSED;
            }
            int partitions = cluster.rebalance(plan);
            console.say(
                    partitions == 0
                            ? "The layout fits the nodes: no partition moves."
                            : DisplayText.count(partitions, "partition moves", "partitions move")
                                    + ". \"dotkv cluster status\" shows the progress.");
        }
        return ExitCode.OK;
    }

    private static List<String> objections(MovePlan planned) {
        return planned.reason().isEmpty() ? MovesReport.lackOfSpace(planned) : List.of(planned.reason() + ".");
    }
}
