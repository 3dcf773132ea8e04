package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.UpdateMemberRequest;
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
    public Integer call() throws CallFailed {
        refuse(!role.isGiven(), "nothing to change: give --zone or --capacity");
        UpdateMemberRequest request =
                UpdateMemberRequest.newBuilder().setMember(role.of(node)).build();
        try (Client client = options.openClient()) {
            int partitions = client.write(ClusterServiceGrpc.getUpdateMemberMethod(), request)
                    .getPartitions();
            console.say(node + " is changed. "
                    + (partitions == 0
                            ? "No partition has to move."
                            : DisplayText.count(partitions, "partition has", "partitions have")
                                    + " to move. \"dotkv cluster moves\" shows the progress."));
        }
        return ExitCode.OK;
    }
}
