package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.admin.cluster.RegionLink;
import io.dotkv.client.admin.cluster.RegionLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Tells an operator what the loss of a region means. */
final class GiveUpReport {
    private GiveUpReport() {}

    /**
     * The sentences of the report.
     *
     * @param catchingUp the surviving nodes that have a replica without a vote
     * @param links between all regions; empty if the node has not told them
     */
    static List<String> lines(String region, RegionLoss loss, List<String> catchingUp, List<RegionLink> links) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "Nodes removed for ever: " + (loss.nodes().isEmpty() ? "none" : String.join(", ", loss.nodes())) + ".");
        lines.add(DisplayText.count(loss.partitions(), "partition loses its", "partitions lose their") + " replicas in "
                + region + ".");
        lines.add("Writes at LOCAL_QUORUM and ONE in " + region + " that have not arrived are lost. "
                + lag(region, links));
        lines.add(
                loss.partitionsAtRisk() == 0
                        ? "Strict writes and writes at QUORUM are safe."
                        : "Strict writes and writes at QUORUM CAN BE LOST: " + region
                                + " has a majority of the replicas of "
                                + DisplayText.count(loss.partitionsAtRisk(), "partition", "partitions") + ".");
        lines.add("Writes at EACH_QUORUM are safe.");
        if (!catchingUp.isEmpty()) {
            lines.add("Exception: replicas on " + String.join(", ", catchingUp)
                    + " are catching up. If they have lost data, a write that only they and " + region
                    + " had is lost at any level.");
        }
        if (!loss.downNodes().isEmpty()) {
            lines.add("Start " + String.join(", ", loss.downNodes())
                    + ": strict keys and QUORUM may wait for every surviving replica.");
        }
        if (loss.isWithoutMajority()) {
            lines.add("If " + region
                    + " still runs, do not give up this side there too: the two would stay separate clusters.");
        }
        return lines;
    }

    /** A write is kept if any surviving region has it, so the smallest lag counts. */
    private static String lag(String region, List<RegionLink> links) {
        return links.stream()
                .filter(link -> link.from().equals(region))
                .flatMap(link -> link.lag().stream())
                .min(Comparator.naturalOrder())
                .map(lag ->
                        "The lag is " + RegionOverview.words(lag) + ": any write of that last time can be among them.")
                .orElse("The lag is not known.");
    }
}
