package io.dotkv.cluster.api.layout;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The regions of a cluster: where each member is, and how many replicas each region is to have. Regions are on once
 * there are counts. Until then all members are treated as one region without a name. Immutable.
 *
 * @param byNode by node number, also of members that have departed; a member without a region has no entry
 * @param replicas none of them is 0
 * @param givenUp the regions that were given up; their names stay used
 */
public record Regions(SortedMap<Integer, String> byNode, RegionReplicas replicas, SortedSet<String> givenUp) {
    public static final Regions NONE = new Regions(new TreeMap<>(), RegionReplicas.NONE);

    /** The most characters of the name of a region. */
    public static final int MAX_NAME_LENGTH = 63;

    private static final Pattern NAME_FORM = Pattern.compile("[A-Za-z0-9._-]{1," + MAX_NAME_LENGTH + "}");

    public Regions {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
        byNode.values().forEach(Regions::checkName);
        replicas = RegionReplicas.NONE.with(replicas);
        givenUp = Collections.unmodifiableSortedSet(new TreeSet<>(givenUp));
    }

    /** None of them is given up. */
    public Regions(SortedMap<Integer, String> byNode, RegionReplicas replicas) {
        this(byNode, replicas, Collections.emptySortedSet());
    }

    /** @throws IllegalArgumentException with a sentence, if a region cannot have this name */
    public static void checkName(String region) {
        if (!NAME_FORM.matcher(region).matches()) {
            throw new IllegalArgumentException("the name of a region has 1 to " + MAX_NAME_LENGTH
                    + " letters, digits, dots, hyphens and underscores: \"" + region + "\"");
        }
    }

    public boolean isOn() {
        return !replicas.isEmpty();
    }

    /** The region that a member has named; empty if it has named none. */
    public String named(int member) {
        return byNode.getOrDefault(member, "");
    }

    /** The region in which a member counts; empty while regions are off. */
    public String of(int member) {
        return isOn() ? named(member) : "";
    }

    /** Those of these members that count in a region. */
    public int[] within(int[] set, String region) {
        return Arrays.stream(set).filter(member -> of(member).equals(region)).toArray();
    }

    /** These members by region, in the order of the counts. Regions without a count come last. */
    public SequencedMap<String, int[]> groups(int[] set) {
        SequencedMap<String, int[]> groups = new LinkedHashMap<>();
        Stream.concat(replicas.regions().stream(), Arrays.stream(set).mapToObj(this::of))
                .distinct()
                .forEach(region -> groups.put(region, within(set, region)));
        groups.values().removeIf(group -> group.length == 0);
        return groups;
    }

    /**
     * Those of these replicas that serve the local requests of a region: its own, or else those in the region of the
     * first one. The counts must have no say in that, because they can change while the placement stays.
     */
    public int[] serving(int[] set, String region) {
        int[] own = within(set, region);
        return own.length > 0 ? own : within(set, of(set[0]));
    }

    public Regions with(int member, String region) {
        SortedMap<Integer, String> changed = new TreeMap<>(byNode);
        changed.put(member, region);
        return new Regions(changed, replicas, givenUp);
    }

    public Regions with(RegionReplicas counts) {
        return new Regions(byNode, counts, givenUp);
    }

    /** Whether a node was in a region that is given up. */
    public boolean isGivenUp(int member) {
        return !givenUp.isEmpty() && givenUp.contains(named(member));
    }

    /** These regions after one was given up, which takes its count away. */
    public Regions givingUp(String region) {
        SortedSet<String> more = new TreeSet<>(givenUp);
        more.add(region);
        return new Regions(
                byNode, replicas.with(new RegionReplicas(List.of(new RegionReplicas.Count(region, 0)))), more);
    }
}
