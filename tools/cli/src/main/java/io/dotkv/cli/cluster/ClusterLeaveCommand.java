package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.LeavingNode;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster leave}. */
@Command(
        name = "leave",
        description = {
            "Makes the node at the endpoint leave the cluster permanently.",
            "It first hands over its partitions to other nodes, while requests continue. Then it leaves, and its "
                    + "process stops. Its data folder can no longer rejoin. Without --wait the command returns before "
                    + "that; \"dotkv cluster status\" shows the progress.",
            "To stop a node temporarily, just stop its process."
        })
final class ClusterLeaveCommand extends WriteCommand {
    @Option(
            names = "--force",
            description = {
                "Leave at once, without handing over the partitions. Acknowledged writes can be lost.",
                "Without --force the command refuses if no other node can hold the partitions."
            })
    private boolean force;

    @Option(names = "--cancel", description = "Stay after all. Partitions that have moved come back.")
    private boolean cancel;

    @Option(names = "--wait", description = "Wait until the node has left, and show how many partitions it holds.")
    private boolean wait;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            refuse(options.endpoints().size() != 1, "choose the node that leaves with one --endpoint, not several");
            refuse(force && cancel, "--cancel lets the node stay, and --force lets it leave at once");
            refuse(wait && cancel, "--cancel lets the node stay, so there is nothing to --wait for");
            Endpoint node = options.endpoints().getFirst();
            ClusterAdmin cluster = db.admin().cluster();
            ClusterInfo before = cluster.info();
            RegionInfo regions = cluster.regions();
            LeavingNode leaving =
                    cancel ? cluster.cancelLeave(node) : force ? cluster.forceLeave(node) : cluster.leave(node);
            console.say(leaving.node() + " (number " + leaving.number() + ") " + whatFollows(leaving.partitions()));
            List<MemberInfo> others = before.members().stream()
                    .filter(member ->
                            member.number().isPresent() && member.number().getAsInt() != leaving.number())
                    .toList();
            if (!cancel && leaving.partitions() > 0) {
                before.partitions()
                        .flatMap(partitions -> new LeaveWarning(before.members(), regions, leaving.node())
                                .sentence(partitions.wantedReplicas(), force))
                        .ifPresent(console::say);
            }
            return wait ? new DepartureWatch(console, leaving.number()).await(db, node, others) : ExitCode.OK;
        }
    }

    private String whatFollows(int partitions) {
        if (cancel) {
            return "stays in the cluster.";
        }
        return partitions == 0 || force
                ? "leaves the cluster permanently and stops."
                : "hands over its " + DisplayText.count(partitions, "partition", "partitions")
                        + ". Then it leaves the cluster permanently and stops. \"dotkv cluster status\" shows the progress.";
    }
}
