package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.DepartedNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster remove}. */
@Command(
        name = "remove",
        description = {
            "Removes a dead node permanently. Its partitions get new replicas on other nodes.",
            "Its data folder can no longer rejoin. A node that only lost its disk need not be removed: restart "
                    + "it under its name with an empty data folder, and it is refilled from the other nodes."
        })
final class ClusterRemoveCommand extends WriteCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Option(names = "--zone", paramLabel = "NAME", description = "Remove all nodes of this zone. All must be dead.")
    private String zone = "";

    @Option(
            names = "--force",
            description = {
                "Proceed although some partitions lose the majority of their replicas. The remaining replicas "
                        + "then continue alone, and acknowledged writes can be lost.",
                "Without --force the command refuses in this case, and says how many partitions there are."
            })
    private boolean force;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        refuse(node.isEmpty() == zone.isEmpty(), "give either a NODE or --zone");
        try (DotKv db = options.open()) {
            ClusterAdmin cluster = db.admin().cluster();
            if (zone.isEmpty()) {
                say(force ? cluster.forceRemove(node) : cluster.remove(node));
            } else {
                (force ? cluster.forceRemoveZone(zone) : cluster.removeZone(zone)).forEach(this::say);
            }
        }
        return ExitCode.OK;
    }

    private void say(DepartedNode removed) {
        console.say(removed.node() + " (number " + removed.number() + ") was removed permanently. "
                + (removed.partitions() == 0
                        ? "It held no partitions."
                        : "Its " + DisplayText.count(removed.partitions(), "partition gets", "partitions get")
                                + " new replicas on other nodes, if there are enough. \"dotkv cluster status\" "
                                + "shows the progress."));
    }
}
