package io.dotkv.cli.cluster;

import com.google.common.base.Joiner;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.cluster.ClusterStatusJson.ClusterSnapshot;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.NodeReport;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.KeptHints;
import io.dotkv.proto.storage.v1.Load;
import io.dotkv.proto.storage.v1.Room;
import io.dotkv.proto.storage.v1.StorageHealth;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster status}. */
@Command(
        name = "status",
        description = "Asks every endpoint and every member for its status, and reports what the cluster can serve.",
        footer = {
            "%n--output raw prints the result only.",
            "LACKS is the number of events that other nodes have and this node lacks, with the age of the "
                    + "oldest; \"not known\" if no recent report exists."
        },
        exitCodeList = {
            "0:the cluster meets --require",
            ExitCode.LINE_USAGE,
            "4:unavailable: no node answers, no cluster has formed, or some partition lacks a majority",
            "6:refused: the endpoints belong to different clusters",
            ExitCode.LINE_INTERNAL,
            "10:with --require whole: all partitions have a majority, and some replica is missing, has no vote, or cannot be seen"
        })
final class ClusterStatusCommand extends ConsoleCommand {
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = "--watch",
            description = "Show the status every 2 seconds, until Ctrl-C or until no endpoint answers.")
    private boolean watch;

    @Option(
            names = "--require",
            paramLabel = "WHAT",
            defaultValue = "quorum",
            description = "What exit code 0 requires: quorum, a majority of the replicas of every partition; "
                    + "whole, all replicas. Default: ${DEFAULT-VALUE}.")
    private Availability.Requirement requirement = Availability.Requirement.QUORUM;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            int exitCode = report(client);
            while (watch && exitCode != ExitCode.REFUSED) {
                console.out().flush();
                LockSupport.parkNanos(WATCH_NANOS);
                exitCode = report(client);
            }
            return exitCode;
        }
    }

    private int report(Client client) throws CallFailed {
        ClusterSurvey survey = new ClusterSurvey(client);
        survey.askEndpoints();
        Collection<GetClusterResponse> views = survey.views();
        Collection<List<Endpoint>> clusters = survey.endpointsByCluster().values();
        if (clusters.size() > 1) {
            console.say("the endpoints belong to " + clusters.size() + " different clusters; ask about one at a time: "
                    + clusters.stream()
                            .map(each -> "--endpoint " + Joiner.on(',').join(each))
                            .collect(Collectors.joining(" or ")));
            return ExitCode.REFUSED;
        }
        List<NodeReport> reports = survey.lookAtMembers();
        if (clusters.isEmpty()) {
            GetLayoutResponse none = GetLayoutResponse.getDefaultInstance();
            return forming(new ClusterSnapshot(
                    reports, views, none, new MovesStatus(client, survey, none), SecurityReport.of(survey)));
        }
        GetLayoutResponse layout = client.readAt(
                survey.reachedInACluster(),
                ClusterServiceGrpc.getGetLayoutMethod(),
                GetLayoutRequest.getDefaultInstance());
        return formed(new MovesStatus(client, survey, layout), layout, reports, views, SecurityReport.of(survey));
    }

    private int forming(ClusterSnapshot seen) {
        GetClusterResponse view = seen.views().iterator().next();
        String verdict = String.format(
                Locale.ROOT,
                "No cluster has formed yet: %s has met %d of %d expected nodes. Start the others.",
                view.getAnsweredBy(),
                view.getMembersCount(),
                view.getExpect());
        show(seen, verdict, Optional.empty(), SingleCopies.of(List.of(), Map.of(), 0));
        return ExitCode.UNAVAILABLE;
    }

    private int formed(
            MovesStatus moves,
            GetLayoutResponse layout,
            List<NodeReport> reports,
            Collection<GetClusterResponse> views,
            SecurityReport security) {
        List<List<String>> replicaSets = layout.getPartitionsList().stream()
                .map(partition -> List.copyOf(partition.getNodesList()))
                .toList();
        Set<String> departed = DepartedNodesReport.of(views).keySet();
        List<NodeReport> members = reports.stream()
                .filter(report -> !departed.contains(report.node()))
                .toList();
        Map<String, VotingStatus> up = new TreeMap<>();
        members.stream()
                .filter(report -> report.isUp(views))
                .forEach(report -> up.put(
                        report.node(), VotingStatus.of(report.storage()).without(joining(layout, report.node()))));
        int wanted = views.stream()
                .mapToInt(GetClusterResponse::getWantedReplicas)
                .max()
                .orElse(0);
        Availability availability = Availability.of(replicaSets, up, departed, wanted);
        show(
                new ClusterSnapshot(members, views, layout, moves, security),
                availability.verdict(),
                Optional.of(availability),
                SingleCopies.of(replicaSets, up, wanted));
        if (!availability.serves()) {
            return ExitCode.UNAVAILABLE;
        }
        return availability.meets(requirement) ? ExitCode.OK : ExitCode.NOT_WHOLE;
    }

    /** In how many partitions the node is a new replica, which answers no reads yet. */
    private static int joining(GetLayoutResponse layout, String node) {
        return (int) layout.getPartitionsList().stream()
                .filter(partition -> partition.getPhase() == MovePhase.JOINING
                        && partition.getNextList().contains(node)
                        && !partition.getPreviousList().contains(node))
                .count();
    }

    private void show(ClusterSnapshot seen, String verdict, Optional<Availability> availability, SingleCopies copies) {
        NavigableMap<String, NodeLag> lags = NodeLag.of(seen.members(), seen.views());
        switch (output.form()) {
            case RAW -> console.out().println(verdict);
            case JSON ->
                console.out()
                        .println(Json.of((Object) ClusterStatusJson.of(seen, lags, verdict, availability, copies)));
            case TABLE -> {
                if (watch) {
                    console.clearScreen();
                }
                table(seen, lags).printTo(console.out());
                seen.members().forEach(this::tellDamage);
                seen.members().forEach(this::tellIfFull);
                seen.members()
                        .forEach(report -> report.storage()
                                .flatMap(storage -> hints(report.node(), storage))
                                .ifPresent(console.out()::println));
                console.out().println();
                TakenAddresses.of(seen.members(), seen.views()).sentences().forEach(console.out()::println);
                tellMoves(seen);
                // A new replica lacks old writes until it has copied them.
                if (seen.layout().getPartitionsList().stream()
                        .noneMatch(each -> each.getPhase() == MovePhase.JOINING)) {
                    NodeLag.oldest(lags).ifPresent(console.out()::println);
                }
                lags.forEach((node, lag) -> lag.doubt(node).ifPresent(console.out()::println));
                seen.security().firstExpiry().ifPresent(console.out()::println);
                seen.security().warnings().forEach(console.out()::println);
                VersionDifferences.sentences(seen.members()).forEach(console.out()::println);
                seen.members()
                        .forEach(report -> report.storage()
                                .flatMap(storage -> siblings(report.node(), storage))
                                .ifPresent(console.out()::println));
                NodeFormats.of(seen.members()).warnings().forEach(console.out()::println);
                copies.warning().ifPresent(console.out()::println);
                console.out().println(verdict);
            }
        }
    }

    private void tellMoves(ClusterSnapshot seen) {
        seen.moves().printTo(console.out());
        // A node that has lost data copies it although no partition moves.
        seen.members().stream()
                .filter(report -> !seen.moves().isMoving()
                        && report.storage()
                                        .map(DescribeResponse::getPartitionsNotVoting)
                                        .orElse(0)
                                > 0)
                .flatMap(report -> seen.moves().problemsOf(report.node()))
                .forEach(console.out()::println);
    }

    private static Table table(ClusterSnapshot seen, Map<String, NodeLag> lags) {
        Table table = new Table()
                .row("NODE", "IS", "AT", "BOOT", "PARTITIONS", "VOTING", "LACKS", "DISK", "ENGINE", "VERSION");
        seen.members().forEach(report -> row(table, report, seen, lags));
        DepartedNodesReport.of(seen.views())
                .forEach((node, gone) -> table.row(
                        node,
                        DepartedNodesReport.words(gone),
                        "-",
                        "-",
                        DepartedNodesReport.places(gone),
                        "-",
                        "-",
                        "-",
                        "-",
                        "-"));
        return table;
    }

    /** What a node keeps for replicas on others, as a sentence; empty when nothing. */
    private static Optional<String> hints(String node, DescribeResponse storage) {
        long kept =
                storage.getHintsList().stream().mapToLong(KeptHints::getCount).sum();
        return kept == 0
                ? Optional.empty()
                : Optional.of(node + " keeps " + DisplayText.count(kept, "write", "writes") + " ("
                        + DisplayText.size(storage.getHintBytes())
                        + ") for replicas on other nodes, and delivers them when these are back.");
    }

    /** What happened with siblings at a node, as a sentence; empty when nothing did. */
    private static Optional<String> siblings(String node, DescribeResponse storage) {
        if (storage.getConflicts() == 0 && storage.getSiblingsRefused() == 0) {
            return Optional.empty();
        }
        String refused = storage.getSiblingsRefused() == 0
                ? ""
                : "; " + DisplayText.count(storage.getSiblingsRefused(), "put was", "puts were")
                        + " refused at the limit of values of a key";
        return Optional.of("Since " + node + " started, keys got siblings "
                + DisplayText.count(storage.getConflicts(), "time", "times") + " there, at most "
                + storage.getMostSiblings() + " values at once" + refused + ".");
    }

    private static void row(Table table, NodeReport report, ClusterSnapshot seen, Map<String, NodeLag> lags) {
        NodeLag known = lags.get(report.node());
        String lag = known == null ? "-" : known.words();
        String is = report.own().isPresent()
                ? VotingStatus.of(report.storage()).state(seen.isPlaced(report.node()))
                : report.isUp(seen.views()) ? "up, not reached from here" : "down";
        if (report.storage().isEmpty()) {
            table.row(report.node(), is, report.at(), "-", "-", "-", lag, "-", "storage does not answer", "-");
            return;
        }
        DescribeResponse storage = report.storage().get();
        table.row(
                report.node(),
                is,
                report.at(),
                Integer.toString(storage.getBoot()),
                Integer.toString(storage.getPartitions()),
                Integer.toString(storage.getPartitions() - storage.getPartitionsNotVoting()),
                lag,
                String.format(Locale.ROOT, "%,.1f MB", storage.getDiskBytes() / 1e6),
                storage.getEngine() + ", " + storage.getDurability() + fullness(storage.getLoad()),
                storage.getVersion().isEmpty() ? "-" : storage.getVersion());
    }

    private static String fullness(Load load) {
        Room room = load.getRoom();
        return load.hasRoom()
                ? ", " + 100 * room.getUsedBytes() / Math.max(1, room.getCapacityBytes()) + " % full"
                : "";
    }

    private void tellIfFull(NodeReport report) {
        report.storage()
                .map(DescribeResponse::getLoad)
                .filter(Load::hasRoom)
                .map(Load::getRoom)
                .filter(room -> room.getUsedBytes() >= room.getCapacityBytes())
                .ifPresent(room -> console.out()
                        .println(report.node() + " has used up its " + DisplayText.size(room.getCapacityBytes())
                                + " of memory for data, and refuses writes that add data. Delete keys, add nodes, "
                                + "or restart it with more --memory-mib, and more --block-cache-mib if that is set."));
    }

    private void tellDamage(NodeReport report) {
        StorageHealth health =
                report.storage().map(DescribeResponse::getHealth).orElseGet(StorageHealth::getDefaultInstance);
        if (health.getRowsDamaged() > 0) {
            console.out()
                    .printf(
                            Locale.ROOT,
                            "%s has %,d damaged rows, which wait for other nodes.%n",
                            report.node(),
                            health.getRowsDamaged());
        }
        if (!health.getPossibleLoss().isEmpty()) {
            console.out().println(health.getPossibleLoss());
        }
    }
}
