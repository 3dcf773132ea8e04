package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.MemberOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster set}. */
@Command(
        name = "set",
        description = {
            "Changes the zone or capacity of a node while it runs. Partitions move accordingly.",
            "The value stays after a restart, until the node starts with another value of that option than before."
        })
final class ClusterSetCommand extends WriteCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "The name of the node.")
    private String node = "";

    @Mixin
    private RoleOptions role = new RoleOptions();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        refuse(!role.isGiven(), "nothing to change: give --zone or --capacity");
        MemberOptions changed = role.get();
        try (DotKv db = options.open()) {
            int partitions = db.admin().cluster().update(node, changed);
            console.say(node + " is changed. "
                    + (partitions == 0
                            ? "No partition has to move."
                            : DisplayText.count(partitions, "partition has", "partitions have")
                                    + " to move. \"dotkv cluster moves\" shows the progress."));
        }
        return ExitCode.OK;
    }
}
