package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;
import java.util.List;

/**
 * What a node tells every member once a second while regions are on. Ages count back from the moment of sending.
 *
 * @param heardRegions the other regions whose heartbeats arrive at the node
 * @param ownLags for each other region, the lag of the writes that this process has coordinated
 * @param bounds for each pair of regions, the best bound for its lag that the node knows
 * @param silences the members with which the node has no contact at present
 */
public record RegionReport(
        List<String> heardRegions, List<OwnLag> ownLags, List<Bound> bounds, List<Silence> silences) {

    public RegionReport {
        heardRegions = List.copyOf(heardRegions);
        ownLags = List.copyOf(ownLags);
        bounds = List.copyOf(bounds);
        silences = List.copyOf(silences);
    }

    /**
     * @param lagNanos the age of the oldest write that no majority in that region has confirmed; 0 if there is none
     * @param trackedNanos for how long the process has kept track. It knows nothing of earlier writes
     */
    public record OwnLag(String to, long lagNanos, long trackedNanos) {}

    /** The node has neither reached nor heard a member for so long. */
    public record Silence(NodeId member, long forNanos) {}

    /** A majority in one region has every write of another that is older than this. */
    public record Bound(String from, String to, long atMostNanos) {}
}
