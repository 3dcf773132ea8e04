package io.dotkv.client.admin.cluster;

import java.util.List;
import java.util.Optional;

/**
 * What a cluster can serve to the clients of one node, and what to do about it. Immutable.
 *
 * <p>{@link #of} is the only place where health is judged. A node calls it for {@code GetHealth}, and so for its
 * console and its metrics. {@link ClusterAdmin#health} calls it with the facts of that node and what the client sees.
 */
public final class HealthVerdict {
    /** The standing of a cluster in one word. */
    public enum Standing {
        /** No cluster has formed yet. */
        FORMING,
        /** Some partition cannot serve the default level: {@code QUORUM}, or {@code LOCAL_QUORUM} with regions. */
        UNAVAILABLE,
        /** All partitions serve the default level, and some replica is missing, has no vote, or cannot be seen. */
        DEGRADED,
        /** Every partition has all the replicas that it is to have, and they vote. */
        WHOLE
    }

    private final String node;
    private final String text;
    private final Optional<Availability> availability;
    private final Optional<Regional> regional;

    /**
     * The part of a verdict that only a cluster with regions has.
     *
     * @param region the region of the node; empty if the node has none
     * @param withoutLocalQuorum how many partitions cannot serve {@code LOCAL_QUORUM} to it
     * @param unreached the other regions that hold replicas, and that it does not reach
     * @param isAlone whether there are such regions, and it reaches no other
     */
    public record Regional(String region, int withoutLocalQuorum, List<String> unreached, boolean isAlone) {}

    private HealthVerdict(String node, String text, Optional<Availability> availability, Optional<Regional> regional) {
        this.node = node;
        this.text = text;
        this.availability = availability;
        this.regional = regional;
    }

    /** Judges a cluster that has formed. Pure. The time grows with the partitions times the regions. */
    public static HealthVerdict of(HealthFacts facts) {
        String node = facts.regions().answeredBy();
        if (!facts.regions().isOn()) {
            Availability all = ReplicaCount.ofAll(facts, facts.up());
            return new HealthVerdict(node, new AvailabilityReport(all).verdict(), Optional.of(all), Optional.empty());
        }
        RegionReach reach = new RegionReach(facts);
        return new HealthVerdict(node, reach.sentences(), Optional.of(reach.all()), Optional.of(reach.regional()));
    }

    /** The verdict of a node that has met so many of the nodes that it expects, itself included. */
    public static HealthVerdict forming(String node, int met, int expected) {
        String text = "No cluster has formed yet: " + node + " has met " + met + " of " + expected
                + " expected nodes. Start the others.";
        return new HealthVerdict(node, text, Optional.empty(), Optional.empty());
    }

    /** The node for whose clients it holds. A node that is cut off has another verdict than the rest. */
    public String node() {
        return node;
    }

    /** The standing in one word. */
    public Standing standing() {
        if (availability.isEmpty()) {
            return Standing.FORMING;
        }
        if (withoutLocalQuorum() > 0) {
            return Standing.UNAVAILABLE;
        }
        return availability.get().isWhole() ? Standing.WHOLE : Standing.DEGRADED;
    }

    /** The standing and what to do, in a few sentences for people. */
    public String text() {
        return text;
    }

    /** A sentence or two for people, if some partition depends on one disk. */
    public Optional<String> warning() {
        return availability.flatMap(all -> new AvailabilityReport(all).warning());
    }

    /** What the replicas of all regions together can serve; empty while the cluster forms. */
    public Optional<Availability> availability() {
        return availability;
    }

    /** Empty in a cluster without regions. */
    public Optional<Regional> regional() {
        return regional;
    }

    /** How many partitions cannot serve {@code QUORUM}; 0 while the cluster forms. */
    public int withoutQuorum() {
        return availability.map(all -> all.partitions() - all.withQuorum()).orElse(0);
    }

    /** How many partitions cannot serve {@code LOCAL_QUORUM}. Without regions, that is {@link #withoutQuorum}. */
    public int withoutLocalQuorum() {
        return regional.map(Regional::withoutLocalQuorum).orElseGet(this::withoutQuorum);
    }

    /** The {@link #text}. */
    @Override
    public String toString() {
        return text;
    }
}
