package io.dotkv.cli.cluster;

import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.Availability;
import io.dotkv.client.admin.cluster.ClusterStatus;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.cluster.VotingStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Says what a cluster with regions can serve in one of them: the region of the first endpoint that has answered. A
 * command may reach both sides of a cut, so it is not enough that the nodes of another region answer the command. They
 * count only if this region reaches them. Pure.
 */
final class RegionVerdict {
    private final ClusterStatus surveyed;
    private final Availability all;
    private final RegionOverview report;
    private final RegionInfo regions;
    private final String here;
    private final List<String> unreached;

    /** @param surveyed of a cluster that has formed, and has regions */
    RegionVerdict(ClusterStatus surveyed, RegionOverview report) {
        this.surveyed = surveyed;
        this.all = surveyed.availability().orElseThrow();
        this.report = report;
        this.regions = report.regions();
        this.here = report.here();
        this.unreached = others().stream().filter(this::isUnreached).toList();
    }

    /** The other regions that hold replicas. */
    private List<String> others() {
        return holding().stream().filter(region -> !region.equals(here)).toList();
    }

    private List<String> holding() {
        return regions.replicas().byRegion().keySet().stream()
                .filter(region -> layoutOf(region).stream().anyMatch(nodes -> !nodes.isEmpty()))
                .toList();
    }

    private boolean isUnreached(String region) {
        return report.isCutOff(region)
                || regions.membersOf(region).stream()
                        .noneMatch(node -> all.up().containsKey(node) && !isDeclaredDead(node));
    }

    /** Whether the failure detector of the first endpoint has declared the node dead. */
    private boolean isDeclaredDead(String node) {
        return surveyed.views()
                .getFirst()
                .member(node)
                .filter(member -> member.health() == MemberInfo.Health.DEAD)
                .isPresent();
    }

    private List<List<String>> layoutOf(Predicate<String> nodes) {
        return surveyed.moves().layout().partitions().stream()
                .map(partition -> partition.nodes().stream().filter(nodes).toList())
                .toList();
    }

    private List<List<String>> layoutOf(String region) {
        return layoutOf(node -> regions.regionOf(node).equals(region));
    }

    private Availability judge(List<List<String>> layout, int wantedReplicas) {
        Map<String, VotingStatus> up = new TreeMap<>(all.up());
        up.keySet().removeIf(node -> unreached.contains(regions.regionOf(node)));
        return Availability.of(layout, up, all.departed().keySet(), wantedReplicas);
    }

    /** The status, with what the replicas can serve to this region. */
    ClusterStatus status() {
        return new ClusterStatus(
                Optional.of(global()),
                surveyed.nodes(),
                surveyed.departed(),
                surveyed.moves(),
                surveyed.mismatches(),
                surveyed.views());
    }

    private Availability global() {
        return judge(layoutOf(_ -> true), all.wantedReplicas());
    }

    private Availability local(String region) {
        return judge(layoutOf(region), regions.replicas().of(region));
    }

    /** The region whose replicas serve the local requests here: this one, or else the first that has any. */
    private String home() {
        List<String> holding = holding();
        return holding.isEmpty() || holding.contains(here) ? here : holding.getFirst();
    }

    /** Whether every partition can serve LOCAL_QUORUM to this region. */
    boolean servesLocally() {
        return local(home()).serves();
    }

    private boolean isAlone() {
        return !unreached.isEmpty() && unreached.equals(others());
    }

    /** The standing in a few sentences. */
    String sentences() {
        String failing = holding().stream()
                .filter(region -> !unreached.contains(region) && !local(region).serves())
                .map(region -> " LOCAL_QUORUM, the default level, fails in " + region + " for "
                        + (all.partitions() - local(region).withQuorum()) + " of " + all.partitions() + " partitions.")
                .collect(Collectors.joining());
        if (unreached.isEmpty()) {
            return new AvailabilityReport(all).verdict() + failing;
        }
        String who = here.isEmpty() ? regions.answeredBy() : "The region " + here;
        String far = (unreached.size() == 1 ? "the region " : "the regions ") + AvailabilityReport.names(unreached);
        String local = servesLocally()
                ? " Local reads and writes, restarts, expiry and backups go on."
                : unreached.contains(home()) ? " It holds no replicas, so local requests fail too." : "";
        String global = global().serves()
                ? " A majority of all replicas is left for QUORUM and strict keys. EACH_QUORUM and ALL are refused."
                : " QUORUM, EACH_QUORUM, strict keys, consumer groups, and changes of members and users are refused.";
        return who + (isAlone() ? " is alone: it" : "") + " does not reach " + far + "." + local + failing + global
                + " Mend the link, or start the nodes there. For a region that is lost for good, see \"dotkv cluster give-up\".";
    }

    Fields addTo(Fields json) {
        return json.with("region", here)
                .with("servesLocally", servesLocally())
                .with("alone", isAlone())
                .with("unreachedRegions", unreached);
    }
}
