package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.ClusterListener;
import io.dotkv.client.admin.cluster.DepartedNode;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.call.DotKvException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    public Integer call() {
        try (DotKv db = options.open()) {
            if (watch) {
                db.admin().cluster().watch(new ChangePrinter());
                return ExitCode.OK;
            }
            // Side by side, both wait only once for an endpoint that hangs.
            CompletableFuture<RegionInfo> named =
                    db.admin().async().cluster().regions().toCompletableFuture();
            ClusterInfo cluster = db.admin().cluster().info();
            RegionOverview regions = RegionOverview.withLinks(ClusterStatusCommand.result(named), db);
            switch (output.form()) {
                case JSON -> console.out().println(Json.lines(regions.addTo(ClusterJson.of(cluster, regions))));
                case RAW ->
                    cluster.members()
                            .forEach(member -> console.out()
                                    .println(member.node() + "\t" + health(member) + "\t" + addresses(member)));
                case TABLE -> table(cluster, regions);
            }
        }
        return ExitCode.OK;
    }

    private void print(MemberInfo member, RegionOverview regions) {
        switch (output.form()) {
            case JSON -> console.out().println(Json.of(regions.withRegion(ClusterJson.of(member), member.node())));
            case RAW ->
                console.out()
                        .println(String.join(
                                "\t",
                                member.node(),
                                health(member),
                                addresses(member),
                                member.noticedBy(),
                                member.reason()));
            case TABLE ->
                console.out()
                        .println(time() + "  "
                                + member.node() + " is " + health(member) + ": " + why(member) + "; incarnation "
                                + member.incarnation());
        }
    }

    private static String time() {
        return TIME.format(LocalTime.now(ZoneId.systemDefault()));
    }

    private void table(ClusterInfo cluster, RegionOverview regions) {
        boolean hasRoles = cluster.members().stream()
                .anyMatch(
                        member -> !member.zone().isEmpty() || member.capacity().orElse(1) != 1);
        Table table = new Table();
        row(
                table,
                hasRoles,
                "ZONE",
                "CAPACITY",
                regions.withColumn("REGION", "NODE", "NUMBER", "HEALTH", "FOR", "PARTITIONS", "ADDRESS", "WHY"));
        for (MemberInfo member : cluster.members()) {
            row(
                    table,
                    hasRoles,
                    member.zone().isEmpty() ? "-" : member.zone(),
                    text(member.capacity()),
                    regions.withColumn(
                            regions.regions().regionOf(member.node()),
                            member.node(),
                            text(member.number()),
                            health(member) + (member.isLeaving() ? ", leaves" : ""),
                            DisplayText.span(member.since().toMillis()),
                            Integer.toString(member.partitions()),
                            addresses(member),
                            why(member)));
        }
        DepartedNode.in(List.of(cluster))
                .forEach(gone -> row(
                        table,
                        hasRoles,
                        "-",
                        "-",
                        regions.withColumn(
                                "",
                                gone.node(),
                                Integer.toString(gone.number()),
                                DepartedNodesReport.words(gone),
                                "-",
                                DepartedNodesReport.places(gone),
                                "-",
                                "must not be restarted with its old data")));
        table.printTo(console.out());
        regions.printTo(console.out());
        regions.notes().forEach(console::say);
        console.say("as " + cluster.answeredBy() + " sees it.");
    }

    private static String text(OptionalInt number) {
        return number.isPresent() ? Integer.toString(number.getAsInt()) : "-";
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
    private static String health(MemberInfo member) {
        return member.health() == MemberInfo.Health.LEFT
                ? "stopped"
                : member.health().name().toLowerCase(Locale.ROOT);
    }

    private static String why(MemberInfo member) {
        return member.reason().isEmpty() || member.noticedBy().isEmpty()
                ? member.reason()
                : member.reason() + " (noticed by " + member.noticedBy() + ")";
    }

    /** One address when all layers share it. */
    private static String addresses(MemberInfo member) {
        MemberInfo.Addresses at = member.addresses();
        Set<String> distinct = new LinkedHashSet<>();
        for (String address : new String[] {at.replication(), at.cluster(), at.gossip(), at.storage()}) {
            if (!address.isEmpty()) {
                distinct.add(address);
            }
        }
        return String.join(" ", distinct);
    }

    /** Prints the differences between successive views of the cluster. The members of the first view are no change. */
    private final class ChangePrinter implements ClusterListener {
        private final Map<String, MemberInfo> known = new TreeMap<>();
        private String moves = "";
        private boolean isFirst = true;

        @Override
        public boolean changed(ClusterInfo cluster) {
            return changed(cluster, RegionInfo.NONE);
        }

        @Override
        public boolean changed(ClusterInfo cluster, RegionInfo named) {
            RegionOverview regions = new RegionOverview(named, List.of());
            if (!isFirst) {
                cluster.members().stream().filter(this::isDifferent).forEach(member -> print(member, regions));
            } else if (output.form() == Output.TABLE) {
                table(cluster, regions);
            }
            isFirst = false;
            cluster.members().forEach(member -> known.put(member.node(), member));
            if (output.form() == Output.TABLE) {
                moving(cluster).ifPresent(moving -> console.out().println(time() + "  " + moving));
            }
            console.out().flush();
            return true;
        }

        @Override
        public void interrupted(DotKvException why) {
            console.say(why.getMessage() + " Following the next one.");
        }

        /** How many partitions move, if that is different from before. */
        private Optional<String> moving(ClusterInfo view) {
            int joining = view.partitions().map(ClusterInfo.Partitions::joining).orElse(0);
            int leaving = view.partitions().map(ClusterInfo.Partitions::leaving).orElse(0);
            String now = joining + leaving == 0
                    ? moves.isEmpty() ? "" : "no partition moves"
                    : DisplayText.count(joining + leaving, "partition moves", "partitions move") + ": " + joining
                            + " joining, " + leaving + " leaving";
            boolean isNew = !now.equals(moves);
            moves = now;
            return isNew ? Optional.of(now) : Optional.empty();
        }

        private boolean isDifferent(MemberInfo member) {
            MemberInfo before = known.get(member.node());
            return before == null
                    || before.health() != member.health()
                    || before.incarnation() != member.incarnation()
                    || !before.addresses().equals(member.addresses());
        }
    }
}
