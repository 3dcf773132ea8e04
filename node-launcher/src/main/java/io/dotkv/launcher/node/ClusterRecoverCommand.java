package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.local.ClusterRecovery;
import io.dotkv.cluster.system.FileClusterStore;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.replica.store.PartitionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dotkv cluster recover}. */
@Command(
        name = "recover",
        description = {
            "Recovers a cluster that permanently lost a majority of the acceptors of its register.",
            "Run it on the data folder of one stopped survivor: that node becomes the only acceptor, and "
                    + "the lost nodes are removed. Then start it again; the other nodes follow it.",
            "",
            "Risk: changes that only the lost nodes had agreed on are undone, such as a recent join or "
                    + "removal. The lost nodes must never run again, or two halves of the cluster could decide "
                    + "differently. Run it on one survivor only."
        },
        exitCodeList = {ExitCode.LINE_OK, ExitCode.LINE_USAGE, ExitCode.LINE_INTERNAL})
public final class ClusterRecoverCommand extends ConsoleCommand {

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            required = true,
            description = "Data folder of the surviving node, which must be stopped.")
    private Path data = Path.of("");

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "NODE",
            required = true,
            description = "Names of the lost nodes, which must never run again.")
    private List<String> lost = List.of();

    @Option(names = "--yes", description = "Apply the change; without it, a dry run.")
    private boolean yes;

    /** Lists the partitions that may lack writes afterwards. */
    private void tellOfLoss(ClusterState state) {
        BitSet left = new BitSet();
        state.members().stream()
                .filter(member -> !lost.contains(member.node().name()))
                .forEach(member -> left.set(member.number()));
        List<PartitionId> affected = state.layout().which(placement -> !placement.isWholeWith(left::get));
        if (affected.isEmpty()) {
            return;
        }
        Layout layout = Agreement.of(state).layout();
        Map<PartitionId, String> clocks = clocks(affected);
        Table table = new Table().row("PARTITION", "LEFT ON", "CLOCK HERE");
        int empty = 0;
        for (PartitionId partition : affected) {
            List<String> nodes =
                    layout
                            .named(Arrays.stream(layout.placementOf(partition).holders())
                                    .filter(left::get)
                                    .toArray())
                            .stream()
                            .map(NodeId::name)
                            .toList();
            table.row(
                    partition.toString(),
                    nodes.isEmpty() ? "-" : String.join(",", nodes),
                    clocks.getOrDefault(partition, "-"));
            empty += nodes.isEmpty() ? 1 : 0;
        }
        table.printTo(console.out());
        console.say(
                DisplayText.count(affected.size(), "partition has", "partitions have")
                        + " fewer than a majority of the replicas left. The writes in the clock of a survivor are safe; others may be lost.");
        if (empty > 0) {
            console.say(DisplayText.count(empty, "partition has", "partitions have")
                    + " no replica left and will be empty.");
        }
    }

    /** The clocks of those partitions that the folder has a replica of. */
    private Map<PartitionId, String> clocks(List<PartitionId> partitions) {
        Map<PartitionId, String> clocks = new TreeMap<>();
        Path storage = NodeSettings.storageIn(data);
        try {
            EngineProvider.all().stream()
                    .flatMap(provider -> provider.openExisting(provider.placeIn(storage)).stream())
                    .forEach(engine -> {
                        try (engine) {
                            partitions.stream()
                                    .map(PartitionStore::new)
                                    .filter(store -> store.replicaId(engine) != null)
                                    .forEach(store -> clocks.put(
                                            store.partition(),
                                            store.clock(engine).toString()));
                        }
                    });
        } catch (EngineException unreadable) {
            console.say("the clocks cannot be read: " + unreadable.getMessage());
        }
        return clocks;
    }

    @Override
    public Integer call() throws IOException {
        FolderFormat.check(data);
        try (FileClusterStore store = new FileClusterStore(data.resolve("cluster"), false)) {
            store.lock();
            return recover(new ClusterRecovery(store));
        }
    }

    private int recover(ClusterRecovery recovery) throws IOException {
        ClusterRecovery.Survivor survivor = recovery.survivor();
        List<AcceptorId> acceptors = survivor.state().acceptors().present();
        refuse(lost.contains(survivor.node().name()), survivor.node() + " is the surviving node: this is its folder");
        long left = acceptors.stream()
                .filter(acceptor -> !lost.contains(acceptor.node().name())
                        && survivor.state()
                                .member(acceptor.node())
                                .filter(member -> member.instance().equals(acceptor.instance()))
                                .isPresent())
                .count();
        refuse(
                left > acceptors.size() / 2,
                left + " of the " + acceptors.size()
                        + " acceptors are not lost, so the cluster does not need a recovery: start them, "
                        + "and remove the lost nodes with \"dotkv cluster remove\"");
        tellOfLoss(survivor.state());
        if (!yes) {
            console.say(survivor.node() + " would become the only acceptor, and " + String.join(", ", lost)
                    + " would be removed permanently. Add --yes to apply.");
            return ExitCode.OK;
        }
        try {
            ClusterState state =
                    recovery.recover(lost.stream().map(NodeId::new).toList(), new SecureRandom().nextLong());
            String others = state.members().stream()
                    .map(member -> member.node().name())
                    .filter(name -> !name.equals(survivor.node().name()))
                    .collect(Collectors.joining(", "));
            console.say(
                    "Done. Start " + survivor.node() + " now" + (others.isEmpty() ? "" : ", then the others: " + others)
                            + ". Never start " + String.join(" or ", lost) + " again on its old data.");
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
