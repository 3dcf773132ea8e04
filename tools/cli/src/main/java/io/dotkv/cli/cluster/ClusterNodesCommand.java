package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.WatchRequest;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster nodes}. */
@Command(
        name = "nodes",
        description = {
            "Lists the nodes and their health, as seen by the first endpoint that answers.",
            "With --watch it keeps running and prints a line for each change: time, node, new state, "
                    + "reason, and who noticed; and how many partitions move. If the endpoint fails, it follows the next one. It exits when no "
                    + "endpoint answers, or on Ctrl-C."
        },
        footer = {
            "%n--output raw prints one line per node: name, health and address, separated by tabs.",
            "With --watch, --output raw also prints who noticed the change and why; --output json prints "
                    + "one member per line."
        },
        exitCodeList = {ExitCode.LINE_OK, ExitCode.LINE_USAGE, ExitCode.LINE_UNAVAILABLE, ExitCode.LINE_INTERNAL})
final class ClusterNodesCommand extends ConsoleCommand {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    @Option(names = "--watch", description = "Keep running and print changes as they happen.")
    private boolean watch;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            if (watch) {
                return watch(client);
            }
            GetClusterResponse cluster =
                    client.read(ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance());
            switch (output.form()) {
                case JSON -> console.out().println(Json.of(cluster));
                case RAW ->
                    cluster.getMembersList()
                            .forEach(member -> console.out()
                                    .println(member.getNode() + "\t" + health(member) + "\t" + addresses(member)));
                case TABLE -> table(cluster);
            }
        }
        return ExitCode.OK;
    }

    private int watch(Client client) throws CallFailed {
        NodeChanges changes = new NodeChanges();
        Optional<CallFailed> broken;
        do {
            broken = client.follow(ClusterServiceGrpc.getWatchMethod(), WatchRequest.getDefaultInstance(), seen -> {
                GetClusterResponse cluster = seen.getCluster();
                if (changes.isFirst() && output.form() == Output.TABLE) {
                    table(cluster);
                }
                changes.in(cluster).forEach(this::changed);
                if (output.form() == Output.TABLE) {
                    changes.moving(cluster).ifPresent(moving -> console.out().println(time() + "  " + moving));
                }
                console.out().flush();
                return true;
            });
            broken.ifPresent(why -> console.say(why.sentence() + " Following the next one."));
        } while (broken.isPresent());
        return ExitCode.OK;
    }

    private void changed(Member member) {
        switch (output.form()) {
            case JSON -> console.out().println(Json.lineOf(member));
            case RAW ->
                console.out()
                        .println(String.join(
                                "\t",
                                member.getNode(),
                                health(member),
                                addresses(member),
                                member.getNoticedBy(),
                                member.getReason()));
            case TABLE ->
                console.out()
                        .println(time() + "  "
                                + member.getNode() + " is " + health(member) + ": " + why(member) + "; incarnation "
                                + member.getIncarnation());
        }
    }

    private static String time() {
        return TIME.format(LocalTime.now(ZoneId.systemDefault()));
    }

    private void table(GetClusterResponse cluster) {
        boolean hasRoles = cluster.getMembersList().stream()
                .anyMatch(member -> !member.getZone().isEmpty() || (member.hasCapacity() && member.getCapacity() != 1));
        Table table = new Table();
        row(table, hasRoles, "ZONE", "CAPACITY", "NODE", "NUMBER", "HEALTH", "FOR", "PARTITIONS", "ADDRESS", "WHY");
        for (Member member : cluster.getMembersList()) {
            row(
                    table,
                    hasRoles,
                    member.getZone().isEmpty() ? "-" : member.getZone(),
                    member.hasCapacity() ? Integer.toString(member.getCapacity()) : "-",
                    member.getNode(),
                    member.hasNumber() ? Integer.toString(member.getNumber()) : "-",
                    health(member) + (member.getLeaving() ? ", leaves" : ""),
                    member.hasSinceMillis() ? DisplayText.span(member.getSinceMillis()) : "-",
                    member.hasPartitions() ? Integer.toString(member.getPartitions()) : "-",
                    addresses(member),
                    why(member));
        }
        DepartedNodesReport.of(List.of(cluster))
                .forEach((node, gone) -> row(
                        table,
                        hasRoles,
                        "-",
                        "-",
                        node,
                        Integer.toString(gone.getNumber()),
                        DepartedNodesReport.words(gone),
                        "-",
                        DepartedNodesReport.places(gone),
                        "-",
                        "must not be restarted with its old data"));
        table.printTo(console.out());
        console.say("as " + cluster.getAnsweredBy() + " sees it.");
    }

    /** Zone and capacity stand after the number of partitions, if any member has one that is not the default. */
    private static void row(Table table, boolean hasRoles, String zone, String capacity, String... others) {
        List<String> cells = new ArrayList<>(List.of(others));
        if (hasRoles) {
            cells.addAll(cells.size() - 2, List.of(zone, capacity));
        }
        table.row(cells.toArray(String[]::new));
    }

    /** A node that was stopped in order is "stopped", so that nobody takes it for one that has left for good. */
    static String health(Member member) {
        return member.getHealth() == Health.LEFT
                ? "stopped"
                : member.getHealth().name().toLowerCase(Locale.ROOT);
    }

    private static String why(Member member) {
        return member.getReason().isEmpty() || member.getNoticedBy().isEmpty()
                ? member.getReason()
                : member.getReason() + " (noticed by " + member.getNoticedBy() + ")";
    }

    /** One address when all layers share it. */
    private static String addresses(Member member) {
        Addresses at = member.getAddresses();
        Set<String> distinct = new LinkedHashSet<>();
        for (String address : new String[] {at.getReplication(), at.getCluster(), at.getGossip(), at.getStorage()}) {
            if (!address.isEmpty()) {
                distinct.add(address);
            }
        }
        return String.join(" ", distinct);
    }

    /** The differences between two successive views of the cluster. One thread. */
    private static final class NodeChanges {
        private final Map<String, Member> known = new TreeMap<>();
        private String moves = "";
        private boolean first = true;

        /** Whether no view has been looked at yet. */
        boolean isFirst() {
            return first;
        }

        /** The members that are new or different; those of the first view are no change. */
        List<Member> in(GetClusterResponse view) {
            List<Member> changed =
                    view.getMembersList().stream().filter(this::isDifferent).toList();
            view.getMembersList().forEach(member -> known.put(member.getNode(), member));
            boolean wasFirst = first;
            first = false;
            return wasFirst ? List.of() : changed;
        }

        /** How many partitions move, if that is different from before. */
        Optional<String> moving(GetClusterResponse view) {
            int joining = view.getPartitionsJoining();
            int leaving = view.getPartitionsLeaving();
            String now = joining + leaving == 0
                    ? moves.isEmpty() ? "" : "no partition moves"
                    : DisplayText.count(joining + leaving, "partition moves", "partitions move") + ": " + joining
                            + " joining, " + leaving + " leaving";
            boolean isNew = !now.equals(moves);
            moves = now;
            return isNew ? Optional.of(now) : Optional.empty();
        }

        private boolean isDifferent(Member member) {
            Member before = known.get(member.getNode());
            return before == null
                    || before.getHealth() != member.getHealth()
                    || before.getIncarnation() != member.getIncarnation()
                    || !before.getAddresses().equals(member.getAddresses());
        }
    }
}
