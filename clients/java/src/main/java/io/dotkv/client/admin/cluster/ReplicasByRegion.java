package io.dotkv.client.admin.cluster;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.dotkv.proto.cluster.v1.RegionReplicas;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many replicas of each partition some regions are to have, written as {@code eu=3,us=3}.
 *
 * @param byRegion the numbers by the names of the regions. They keep the order of the map: the first region serves the
 *     requests of regions that hold nothing, and is preferred for strict keys.
 */
public record ReplicasByRegion(Map<String, Integer> byRegion) {
    private static final int MOST_IN_ONE = 9;
    private static final int MOST_IN_ALL = 15;
    private static final Pattern COUNT = Pattern.compile("([\\w.-]+) *= *(\\d{1,9})");

    public ReplicasByRegion {
        byRegion = Collections.unmodifiableMap(new LinkedHashMap<>(byRegion));
    }

    /**
     * Reads a text such as {@code eu=3,us=3}.
     *
     * @throws IllegalArgumentException if it has another form, names a region twice, or has more than 9 replicas in one
     *     region or more than 15 in all
     */
    public static ReplicasByRegion parse(String text) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (String part : Splitter.on(',').trimResults().split(text)) {
            Matcher count = COUNT.matcher(part);
            require(count.matches(), "the replicas of regions are written as eu=3,us=3, not as \"" + text + "\"");
            int replicas = Integer.parseInt(count.group(2));
            require(
                    replicas <= MOST_IN_ONE,
                    "a region has 0 to " + MOST_IN_ONE + " replicas of a partition, not " + replicas);
            require(counts.put(count.group(1), replicas) == null, "the region " + count.group(1) + " is named twice");
        }
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        require(
                total <= MOST_IN_ALL,
                "a partition has at most " + MOST_IN_ALL + " replicas in all regions together, not " + total);
        return new ReplicasByRegion(counts);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    static ReplicasByRegion decode(List<RegionReplicas> regions) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        regions.forEach(count -> counts.put(count.getRegion(), count.getReplicas()));
        return new ReplicasByRegion(counts);
    }

    /** The number of a region; 0 if it has none. */
    public int of(String region) {
        return byRegion.getOrDefault(region, 0);
    }

    List<RegionReplicas> messages() {
        return byRegion.entrySet().stream()
                .map(count -> RegionReplicas.newBuilder()
                        .setRegion(count.getKey())
                        .setReplicas(count.getValue())
                        .build())
                .toList();
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return Joiner.on(',').withKeyValueSeparator('=').join(byRegion);
    }
}
