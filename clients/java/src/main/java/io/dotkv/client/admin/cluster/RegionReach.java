package io.dotkv.client.admin.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a cluster with regions can serve in one of them. The nodes of a region that it does not reach are down. Pure.
 */
final class RegionReach {
    private final RegionInfo regions;
    private final String here;
    private final List<String> unreached;
    private final Availability all;

    /** For each region that holds replicas, in their order: what these alone can serve. */
    private final Map<String, Availability> local = new LinkedHashMap<>();

    RegionReach(HealthFacts facts) {
        regions = facts.regions();
        here = regions.regionOf(regions.answeredBy());
        Set<String> placed = facts.partitions().stream()
                .flatMap(partition -> partition.nodes().stream())
                .map(regions::regionOf)
                .collect(Collectors.toSet());
        List<String> holding = regions.replicas().byRegion().keySet().stream()
                .filter(placed::contains)
                .toList();
        unreached = holding.stream()
                .filter(region -> !region.equals(here))
                .filter(region -> facts.cutOff().contains(region)
                        || regions.membersOf(region).stream().noneMatch(facts.up()::contains))
                .toList();
        Set<String> reached = facts.up().stream()
                .filter(node -> !unreached.contains(regions.regionOf(node)))
                .collect(Collectors.toSet());
        all = ReplicaCount.ofAll(facts, reached);
        holding.forEach(region -> local.put(region, ReplicaCount.ofRegion(facts, reached, region)));
    }

    /** What the replicas of all regions together can serve here. */
    Availability all() {
        return all;
    }

    HealthVerdict.Regional regional() {
        return new HealthVerdict.Regional(here, failingIn(home()), unreached, isAlone());
    }

    /** The region whose replicas serve the local requests here: this one, or else the first that has any. */
    private String home() {
        return local.containsKey(here)
                ? here
                : local.keySet().stream().findFirst().orElse(here);
    }

    /** How many partitions cannot serve LOCAL_QUORUM from the replicas of a region. */
    private int failingIn(String region) {
        Availability there = local.get(region);
        return all.partitions() - (there == null ? 0 : there.withQuorum());
    }

    private boolean isAlone() {
        return !unreached.isEmpty()
                && local.keySet().stream().allMatch(region -> region.equals(here) || unreached.contains(region));
    }

    /** The standing in a few sentences. */
    String sentences() {
        String failing = local.keySet().stream()
                .filter(region -> !unreached.contains(region) && failingIn(region) > 0)
                .map(region -> " LOCAL_QUORUM, the default level, fails in " + region + " for " + failingIn(region)
                        + " of " + all.partitions() + " partitions.")
                .collect(Collectors.joining());
        if (unreached.isEmpty()) {
            return new AvailabilityReport(all).verdict() + failing;
        }
        String who = here.isEmpty() ? regions.answeredBy() : "The region " + here;
        String far = (unreached.size() == 1 ? "the region " : "the regions ") + AvailabilityReport.names(unreached);
        String goesOn = failingIn(home()) == 0
                ? " Local reads and writes, restarts, expiry and backups go on."
                : unreached.contains(home()) ? " It holds no replicas, so local requests fail too." : "";
        String global = all.serves()
                ? " A majority of all replicas is left for QUORUM and strict keys. EACH_QUORUM and ALL are refused."
                : " QUORUM, EACH_QUORUM, strict keys, consumer groups, and changes of members and users are refused.";
        return who + (isAlone() ? " is alone: it" : "") + " does not reach " + far + "." + goesOn + failing + global
                + " Mend the link, or start the nodes there. For a region that is lost for good, see \"dotkv cluster give-up\".";
    }
}
