package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.kernel.PartitionId;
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
    @Parameters(index = "0", paramLabel = "COUNT", description = "The number of replicas, 1 to 9.")
    private int replicas;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        check(replicas);
        try (DotKv db = options.open()) {
            int partitions = db.admin().cluster().setReplicas(replicas);
            console.say("Each partition is to have " + DisplayText.count(replicas, "replica", "replicas") + ". "
                    + (partitions == 0
                            ? "No partition has to change now."
                            : DisplayText.count(partitions, "partition changes", "partitions change")
                                    + " soon; \"dotkv cluster status\" shows the progress."));
        }
        return ExitCode.OK;
    }

    static void check(int replicas) {
        refuse(
                replicas < 1 || replicas > PartitionId.MAX_REPLICAS,
                "a partition has 1 to " + PartitionId.MAX_REPLICAS + " replicas, not " + replicas);
    }
}
