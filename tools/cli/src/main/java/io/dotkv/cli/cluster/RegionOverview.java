package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.cluster.RegionLink;
import io.dotkv.client.call.DotKvException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows the regions with their replicas and nodes, and the links between them. It adds nothing to the output for a
 * cluster in which no node has a region.
 *
 * @param links empty if the node has not told them
 */
record RegionOverview(RegionInfo regions, List<RegionLink> links) {
    /** Asks for the links, if the cluster has regions. Without them, the rest of a report is still true. */
    static RegionOverview withLinks(RegionInfo regions, DotKv db) {
        try {
            return new RegionOverview(
                    regions, regions.isOn() ? db.admin().cluster().regionLinks() : List.of());
        } catch (DotKvException unanswered) {
            return new RegionOverview(regions, List.of());
        }
    }

    /** Whether any node has a region. */
    boolean isShown() {
        return !regions.names().isEmpty();
    }

    /** The cells of a row of nodes, with this one as the second if regions are shown. */
    String[] withColumn(String region, String... cells) {
        List<String> row = new ArrayList<>(List.of(cells));
        if (isShown()) {
            row.add(1, region.isEmpty() ? "-" : region);
        }
        return row.toArray(String[]::new);
    }

    /** Prints the regions and then the links, each after an empty line. */
    void printTo(PrintStream out) {
        if (!isShown()) {
            return;
        }
        Table table = new Table().row("REGION", "REPLICAS", "NODES");
        for (String region : regions.names()) {
            int replicas = regions.replicas().of(region);
            List<String> members = regions.membersOf(region);
            table.row(
                    region,
                    replicas == 0 ? "-" : Integer.toString(replicas),
                    members.isEmpty() ? "-" : String.join(", ", members));
        }
        out.println();
        table.printTo(out);
        if (!links.isEmpty()) {
            Table lags = new Table().row("FROM", "TO", "LINK", "LAG");
            links.forEach(link -> lags.row(
                    link.from(),
                    link.to(),
                    state(link),
                    link.lag().map(RegionOverview::words).orElse("not known")));
            out.println();
            lags.printTo(out);
        }
    }

    /** Whether the link from the region of the answering node to this region is down. */
    private boolean isCutOff(String region) {
        return links.stream()
                .anyMatch(link ->
                        !link.isUp() && link.from().equals(here()) && link.to().equals(region));
    }

    /** The region of the answering node. */
    private String here() {
        return regions.regionOf(regions.answeredBy());
    }

    /** A region tells what arrives in it, so nothing is known of the links into a region that is cut off. */
    private String state(RegionLink link) {
        if (link.isUp()) {
            return "up";
        }
        return !link.from().equals(here()) && isCutOff(link.to()) ? "not known" : "down";
    }

    static String words(Duration lag) {
        return lag.toSeconds() < 2 ? lag.toMillis() + " ms" : DisplayText.span(lag.toMillis());
    }

    /** A sentence for each thing that an operator has left undone. */
    List<String> notes() {
        if (!isShown()) {
            return List.of();
        }
        List<String> without = regions.membersOf("");
        String lack = without.size() > 1
                ? String.join(", ", without.subList(0, without.size() - 1)) + " and " + without.getLast()
                        + " have no region"
                : String.join("", without) + " has no region";
        if (!regions.isOn()) {
            return List.of(
                    without.isEmpty()
                            ? noteOfNamedNodes()
                            : "Regions are not on yet: " + lack
                                    + ". They turn on when all nodes that hold partitions have restarted with the same --region.");
        }
        return Stream.concat(
                        regions.names().stream().flatMap(region -> note(region).stream()),
                        without.isEmpty()
                                ? Stream.empty()
                                : Stream.of(lack + ". A node without --region holds nothing."))
                .toList();
    }

    private String noteOfNamedNodes() {
        if (regions.names().size() == 1) {
            return "All nodes have a region, and the cluster is about to turn regions on.";
        }
        return "Regions are not on yet. If the nodes that hold partitions are in several regions, give each of those "
                + "its number of replicas, as in \"dotkv cluster replicas "
                + regions.names().stream()
                        .map(region -> region + "="
                                + Math.min(regions.membersOf(region).size(), 3))
                        .collect(Collectors.joining(","))
                + "\". If a name is mistyped, restart its nodes with the right --region instead.";
    }

    private Optional<String> note(String region) {
        int replicas = regions.replicas().of(region);
        int members = regions.membersOf(region).size();
        String has = "The region " + region + " has " + DisplayText.count(members, "node", "nodes");
        if (replicas == 0) {
            return Optional.of(has
                    + " but no count of replicas, so it is to hold nothing. To give it data, run \"dotkv cluster replicas "
                    + region + "=" + (members < 3 ? 1 : 3)
                    + "\". To remove it, run \"dotkv cluster leave\" for each of its nodes.");
        }
        return members < replicas
                ? Optional.of(has + " for " + replicas + " replicas. Start more nodes with --region " + region
                        + "; other regions do not stand in.")
                : Optional.empty();
    }

    /** The JSON of a node, with its region if it has one. */
    Fields withRegion(Fields json, String node) {
        return json.with("region", Optional.of(regions.regionOf(node)).filter(region -> !region.isEmpty()));
    }

    Fields addTo(Fields json) {
        if (!isShown()) {
            return json;
        }
        return json.with("regions", regions.names().stream().map(this::json).toList())
                .with("regionLinks", links.stream().map(RegionOverview::json).toList())
                .with("regionNotes", notes());
    }

    private Fields json(String region) {
        return new Fields()
                .with("region", region)
                .with("replicas", regions.replicas().of(region))
                .with("nodes", regions.membersOf(region));
    }

    private static Fields json(RegionLink link) {
        return new Fields()
                .with("from", link.from())
                .with("to", link.to())
                .with("up", link.isUp())
                .with("lagMillis", link.lag().map(Duration::toMillis));
    }
}
