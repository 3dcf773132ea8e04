package io.dotkv.cluster.api.layout;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.dotkv.kernel.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How many replicas of each partition the regions are to have, written as {@code eu=3,us=3}. Immutable.
 *
 * @param counts in the order in which the regions were named
 */
public record RegionReplicas(List<Count> counts) {
    public static final RegionReplicas NONE = new RegionReplicas(List.of());

    /** The most replicas of a partition in one region, and in a cluster without regions. */
    public static final int MOST_IN_ONE = 9;

    /** @param replicas 0 asks that the region hold nothing */
    public record Count(String region, int replicas) {
        public Count {
            Regions.checkName(region);
            if (replicas < 0 || replicas > MOST_IN_ONE) {
                throw new IllegalArgumentException("a region has 0 to " + MOST_IN_ONE + " replicas of a partition, not "
                        + Integer.toUnsignedString(replicas));
            }
        }
    }

    public RegionReplicas {
        counts = List.copyOf(counts);
        if (counts.stream().map(Count::region).distinct().count() < counts.size()) {
            throw new IllegalArgumentException("a region is named twice in " + shown(counts));
        }
        if (counts.stream().mapToInt(Count::replicas).sum() > PartitionId.MAX_REPLICAS) {
            throw new IllegalArgumentException("a partition has at most " + PartitionId.MAX_REPLICAS
                    + " replicas in all regions together, and " + shown(counts) + " are more");
        }
    }

    /** @throws IllegalArgumentException with a sentence, if the text has another form than {@code eu=3,us=3} */
    public static RegionReplicas parse(String text) {
        List<Count> counts = new ArrayList<>();
        for (String part : Splitter.on(',').trimResults().split(text)) {
            List<String> sides = Splitter.on('=').trimResults().splitToList(part);
            Integer replicas = sides.size() == 2 ? Ints.tryParse(sides.getLast()) : null;
            if (replicas == null || replicas < 0) {
                throw new IllegalArgumentException(
                        "the replicas of regions are written as eu=3,us=3, not as \"" + text + "\"");
            }
            counts.add(new Count(sides.getFirst(), replicas));
        }
        return new RegionReplicas(counts);
    }

    public boolean isEmpty() {
        return counts.isEmpty();
    }

    public List<String> regions() {
        return counts.stream().map(Count::region).toList();
    }

    /** 0 for a region without a count. */
    public int of(String region) {
        return counts.stream()
                .filter(count -> count.region.equals(region))
                .mapToInt(Count::replicas)
                .sum();
    }

    public int total() {
        return counts.stream().mapToInt(Count::replicas).sum();
    }

    /**
     * These counts after a change. Regions that the change does not name keep their counts, and those with 0 are left
     * out. A change that names all regions also sets their order.
     */
    public RegionReplicas with(RegionReplicas change) {
        LinkedHashMap<String, Count> merged = new LinkedHashMap<>();
        if (!change.regions().containsAll(regions())) {
            counts.forEach(count -> merged.put(count.region, count));
        }
        change.counts.forEach(count -> merged.put(count.region, count));
        return new RegionReplicas(merged.sequencedValues().stream()
                .filter(count -> count.replicas > 0)
                .toList());
    }

    /** The same number in each of these regions, or as many as the limit for all together allows. */
    public static RegionReplicas each(Collection<String> regions, int replicas) {
        int possible = Math.clamp(PartitionId.MAX_REPLICAS / regions.size(), 1, replicas);
        return new RegionReplicas(
                regions.stream().map(region -> new Count(region, possible)).toList());
    }

    private static String shown(List<Count> counts) {
        return counts.stream().map(count -> count.region + "=" + count.replicas).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return shown(counts);
    }
}
