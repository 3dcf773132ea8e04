package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster replicas}. */
@Command(
        name = "replicas",
        description = {
            "Changes the number of replicas that each partition is to have.",
            "Replicas are then added or removed while requests continue. There are fewer replicas while there are "
                    + "fewer nodes. \"dotkv cluster plan --replicas COUNT\" shows the effect before."
        })
final class ClusterReplicasCommand extends WriteCommand {
    @Parameters(
            index = "0",
            paramLabel = "COUNT",
            description =
                    "The number of replicas, 1 to 9; or numbers for regions, such as eu=3,us=3, up to 15 in all. Regions that are not named keep their numbers, and 0 drains a region.")
    private String count = "";

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        ReplicasArgument replicas = ReplicasArgument.parse(count);
        try (DotKv db = options.open()) {
            int partitions = replicas.applyTo(db.admin().cluster());
            console.say("Each partition is to have " + replicas.words() + ". "
                    + (partitions == 0
                            ? "No partition has to change now."
                            : DisplayText.count(partitions, "partition changes", "partitions change")
                                    + " soon; \"dotkv cluster status\" shows the progress."));
        }
        return ExitCode.OK;
    }
}
