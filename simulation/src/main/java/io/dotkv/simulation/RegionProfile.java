package io.dotkv.simulation;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.simulation.machine.SimulatedLinks;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The regions of a run.
 *
 * @param sites none for a cluster without regions. Those that form the cluster come first
 * @param delayNanos how long a message takes on the shortest link. Those to a third region take half as long again
 */
record RegionProfile(List<Site> sites, long delayNanos) {
    static final RegionProfile NONE = new RegionProfile(List.of(), 0);

    /**
     * A region, whose nodes are named after it: eu1, eu2 and so on.
     *
     * @param replicas its count when the cluster forms
     * @param isLate whether its nodes are started after the cluster has formed
     */
    record Site(String name, int nodes, int replicas, boolean isLate) {}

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
        return sites.stream().map(Site::name).toList();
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

    /** Gives each link its delay. */
    void applyTo(SimulatedLinks links) {
        for (int one = 0; one < sites.size(); one++) {
            for (int other = 0; other < one; other++) {
                links.setDelay(sites.get(one).name, sites.get(other).name, one < 2 ? delayNanos : 3 * delayNanos / 2);
            }
        }
    }
}
