package io.dotkv.cli.cluster;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.security.JoinTokenCommand;
import picocli.CommandLine.Command;

/** {@code dotkv cluster}, the parent of the commands for the cluster. */
@Command(
        name = "cluster",
        description = "Shows the cluster, synchronizes its replicas, moves partitions, and removes nodes.",
        subcommands = {
            ClusterNodesCommand.class,
            ClusterLayoutCommand.class,
            ClusterStatusCommand.class,
            ClusterConvergeCommand.class,
            ClusterPlanCommand.class,
            ClusterMovesCommand.class,
            ClusterRebalanceCommand.class,
            ClusterReplicasCommand.class,
            ClusterSetCommand.class,
            ClusterDatabaseCommand.class,
            ClusterPartitionByCommand.class,
            JoinTokenCommand.class,
            ClusterRemoveCommand.class,
            ClusterGiveUpCommand.class,
            ClusterLeaveCommand.class
        })
public final class ClusterCommand implements Runnable {
    @Override
    public void run() {
        throw new UsageException(
                "missing subcommand: nodes, layout, status, converge, plan, moves, rebalance, replicas, set, database, partition-by, remove, give-up, leave or recover");
    }
}
