package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.RegionLoss;
import io.dotkv.client.admin.cluster.ReplicaClocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster give-up}. */
@Command(
        name = "give-up",
        description = {
            "Gives up a lost region for ever. Writes that only its nodes have are lost.",
            "Without --yes it shows what would be lost, changes nothing, and ends with exit code 6. Run it against a node of a region that stays."
        })
final class ClusterGiveUpCommand extends WriteCommand {
    @Parameters(index = "0", paramLabel = "REGION", description = "The name of the region. All its nodes must be dead.")
    private String region = "";

    @Option(names = "--yes", description = "Do it. It cannot be undone.")
    private boolean yes;

    @Option(
            names = "--clocks",
            paramLabel = "FILE",
            description =
                    "Where to record which writes have arrived, for \"dump --local --missing-from FILE\". Default: given-up-REGION.json.")
    private @Nullable Path clocks;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            ClusterAdmin cluster = db.admin().cluster();
            // Clocks tell what has arrived only if the region was not given up yet, which the plan then shows.
            ReplicaClocks all = cluster.clocks();
            RegionLoss loss = cluster.planGiveUp(region);
            if (loss.isGivenUp()) {
                console.say("The region " + region + " was given up before. Nothing was changed.");
                return ExitCode.OK;
            }
            ReplicaClocks arrived = all.without(loss.nodes());
            GiveUpReport.lines(
                            region,
                            loss,
                            arrived.catchingUp(),
                            RegionOverview.withLinks(cluster.regions(), db).links())
                    .forEach(console.out()::println);
            console.out().flush();
            if (!yes) {
                console.say("Nothing was changed. To give up " + region + " for ever, repeat the command with --yes.");
                return ExitCode.REFUSED;
            }
            Path file = save(arrived);
            cluster.giveUp(region);
            console.say("The region " + region
                    + " is given up. Strict keys and QUORUM work when the partitions have moved; \"dotkv cluster status\" shows the progress. Keep "
                    + file + ": it has the clocks of " + String.join(", ", arrived.nodes())
                    + ", for \"dotkv dump --local --missing-from\" on a node of " + region + ".");
        }
        return ExitCode.OK;
    }

    private Path save(ReplicaClocks arrived) {
        Path file = clocks == null ? Path.of("given-up-" + region + ".json") : clocks;
        try {
            return Files.writeString(file, arrived.toJson());
        } catch (IOException unwritable) {
            throw new UsageException(
                    file + " cannot be written, so nothing was changed. Name another file with --clocks");
        }
    }
}
