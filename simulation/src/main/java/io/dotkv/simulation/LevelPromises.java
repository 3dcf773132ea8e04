package io.dotkv.simulation;

import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.history.ReceivedAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the level of a request promises, in the terms of the invariants.
 *
 * <p>Only majorities overlap when the number of replicas changes. So such runs, and all with regions, count a majority
 * of all replicas like two of three, and anything less like one. What a local level promises is told by region.
 *
 * @param agreed the newest state that any node has shown
 */
record LevelPromises(RunProfile shape, Optional<ClusterState> agreed) {
    /** How many replicas must answer. */
    int required(Consistency level) {
        if (hasRegions() || shape.layout().kinds().contains(LayoutChanges.Kind.REPLICAS)) {
            return isMajorityOfAll(level) ? 2 : 1;
        }
        return level.required(Math.min(shape.replicas(), shape.nodes()));
    }

    /** On how many disks an acknowledged write is. */
    int copies(Consistency level, AppliedWrite write) {
        return hasRegions() && isLocal(level)
                ? write.acknowledgedBy().size() + write.fallbacks().size()
                : required(level);
    }

    /** The regions whose local reads must see a write that a node of this region has acknowledged. */
    List<String> seenIn(Consistency level, String region, AppliedWrite write) {
        if (!hasRegions() || !write.fallbacks().isEmpty()) {
            return List.of();
        }
        boolean isEverywhere = level == Consistency.EACH_QUORUM || level == Consistency.ALL;
        return shape.regions().names().stream()
                .filter(name -> isEverywhere || (isLocal(level) && name.equals(region)))
                .filter(this::survivesLosses)
                .toList();
    }

    /** The region of which a read through a node there asks a majority, if it does. */
    Optional<String> readIn(Consistency level, String region) {
        return hasRegions() && isLocal(level) && survivesLosses(region) ? Optional.of(region) : Optional.empty();
    }

    /** The quorums that have a write which a node of this region has acknowledged. */
    List<String> confirmedBy(Consistency level, String region, AppliedWrite write) {
        List<String> quorums = new ArrayList<>(seenIn(level, region, write));
        if (isMajorityOfAll(level) && write.fallbacks().isEmpty()) {
            quorums.add(ReceivedAttempt.ALL);
        }
        return quorums;
    }

    /** The quorum that a node of this region has to ask before it runs a write, if any. */
    Optional<String> askedFor(Operation.Write write, String region) {
        if (!write.isRetry() || write.isSloppy()) {
            return Optional.empty();
        }
        return isMajorityOfAll(write.level()) ? Optional.of(ReceivedAttempt.ALL) : readIn(write.level(), region);
    }

    boolean isGivenUp(String region) {
        return agreed.filter(state -> state.regions().givenUp().contains(region))
                .isPresent();
    }

    /** A region with one replica has nothing left after the loss of a disk. */
    private boolean survivesLosses(String region) {
        if (isGivenUp(region)) {
            return false;
        }
        return shape.losses() == 0
                || agreed.filter(state -> state.regions()
                                        .serving(state.layout().placementOf(0).readers(), region)
                                        .length
                                > 1)
                        .isPresent();
    }

    private boolean hasRegions() {
        return !shape.regions().isNone();
    }

    private static boolean isLocal(Consistency level) {
        return level == Consistency.LOCAL_QUORUM || level == Consistency.DEFAULT;
    }

    private static boolean isMajorityOfAll(Consistency level) {
        return level == Consistency.QUORUM || level == Consistency.ALL || level == Consistency.EACH_QUORUM;
    }
}
