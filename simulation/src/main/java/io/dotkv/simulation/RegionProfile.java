package io.dotkv.simulation;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.simulation.machine.SimulatedLinks;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The regions of a run.
 *
 * @param sites none for a cluster without regions. Those that form the cluster come first
 * @param delayNanos how long a message takes on the shortest link. Those to a third region take half as long again
 * @param faults the average time between two faults of a kind, for those that come
 * @param isCalmInside whether nothing fails but the links, so that each local request must succeed at once
 * @param loss the region that an operator gives up during the run
 */
record RegionProfile(
        List<Site> sites, long delayNanos, Map<RegionFault, Long> faults, boolean isCalmInside, Optional<Loss> loss) {
    static final RegionProfile NONE = new RegionProfile(List.of(), 0);

    /** Without faults that come by themselves. */
    RegionProfile(List<Site> sites, long delayNanos) {
        this(sites, delayNanos, Map.of(), false, Optional.empty());
    }

    /**
     * Nodes of one region, which are named after it: eu1, eu2 and so on.
     *
     * @param replicas its count when the cluster forms
     * @param isLate whether its nodes are started after the cluster has formed
     */
    record Site(String name, int nodes, int replicas, boolean isLate) {}

    /**
     * A region that is cut off and given up.
     *
     * @param isMutual whether it also gives up the other region
     */
    record Loss(String region, boolean isMutual) {}

    /** Whether the local writes of a region may be lost with it. */
    boolean mayLose(String region) {
        return loss.filter(lost -> lost.region.equals(region)).isPresent();
    }

    /** Regions with as many nodes as replicas, from counts such as {@code eu=3,us=3}. */
    static RegionProfile of(String counts, long delayNanos) {
        return new RegionProfile(
                RegionReplicas.parse(counts).counts().stream()
                        .map(count -> new Site(count.region(), count.replicas(), count.replicas(), false))
                        .toList(),
                delayNanos);
    }

    /** With another number of nodes in a region. A region that is new forms the cluster too, and has no count. */
    RegionProfile withNodes(String region, int nodes) {
        if (!names().contains(region)) {
            return with(new Site(region, nodes, 0, false));
        }
        return new RegionProfile(
                sites.stream()
                        .map(site ->
                                site.name.equals(region) ? new Site(region, nodes, site.replicas, site.isLate) : site)
                        .toList(),
                delayNanos);
    }

    RegionProfile with(Site further) {
        return new RegionProfile(
                Stream.concat(sites.stream(), Stream.of(further))
                        .sorted(Comparator.comparing(Site::isLate))
                        .toList(),
                delayNanos);
    }

    boolean isNone() {
        return sites.isEmpty();
    }

    List<String> names() {
        return sites.stream().map(Site::name).distinct().toList();
    }

    /** The regions that have replicas when the cluster forms. */
    List<String> holding() {
        return sites.stream().filter(site -> site.replicas > 0).map(Site::name).toList();
    }

    /** How many nodes come late, or how many form the cluster. */
    int nodes(boolean late) {
        return sites.stream()
                .filter(site -> site.isLate == late)
                .mapToInt(Site::nodes)
                .sum();
    }

    /** The counts with which the cluster forms. */
    RegionReplicas counts() {
        return new RegionReplicas(sites.stream()
                .filter(site -> site.replicas > 0)
                .map(site -> new RegionReplicas.Count(site.name, site.replicas))
                .toList());
    }

    /** How many nodes of a region stay for the whole run. Late nodes of a region that has founders may go again. */
    int lastingNodesIn(String region) {
        return sites.stream()
                .filter(site -> site.name.equals(region))
                .findFirst()
                .orElseThrow()
                .nodes;
    }

    /** In words. */
    @Override
    public String toString() {
        return "regions " + counts() + " with the nodes "
                + sites.stream()
                        .map(site -> site.nodes + (site.isLate ? " late in " : " in ") + site.name)
                        .toList() + ", " + delayNanos / World.MILLI + " ms apart"
                + (isCalmInside ? ", calm inside: " : ": ") + faults
                + loss.map(lost ->
                                ", " + lost.region + " is given up" + (lost.isMutual ? ", and gives up the other" : ""))
                        .orElse("");
    }

    /** Gives each link its delay. */
    void applyTo(SimulatedLinks links) {
        List<String> names = names();
        for (int one = 0; one < names.size(); one++) {
            for (int other = 0; other < one; other++) {
                links.setDelay(names.get(one), names.get(other), one < 2 ? delayNanos : 3 * delayNanos / 2);
            }
        }
    }
}
