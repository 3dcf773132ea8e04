package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.cluster.v1.RebalanceRequest;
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
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            List<String> objections = force ? List.of() : objections(client);
            if (!objections.isEmpty()) {
                console.say(String.join(" ", objections) + " Nothing moves; --force overrides this.");
                return ExitCode.REFUSED;
            }
            int partitions = client.write(
                            ClusterServiceGrpc.getRebalanceMethod(),
                            RebalanceRequest.newBuilder().setPlan(plan).build())
                    .getPartitions();
            console.say(
                    partitions == 0
                            ? "The layout fits the nodes: no partition moves."
                            : DisplayText.count(partitions, "partition moves", "partitions move")
                                    + ". \"dotkv cluster status\" shows the progress.");
        }
        return ExitCode.OK;
    }

    private static List<String> objections(Client client) throws CallFailed {
        PlanLayoutResponse planned =
                client.read(ClusterServiceGrpc.getPlanLayoutMethod(), PlanLayoutRequest.getDefaultInstance());
        return planned.getReason().isEmpty()
                ? CopyPlan.of(planned, StorageSurvey.ask(ClusterSurvey.of(client))).stream()
                        .filter(copy -> !copy.fits())
                        .map(CopyPlan::sentence)
                        .toList()
                : List.of(planned.getReason() + ".");
    }
}
