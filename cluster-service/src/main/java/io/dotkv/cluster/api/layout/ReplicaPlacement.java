package io.dotkv.cluster.api.layout;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The placement of replicas while {@link LayoutFunction} works, and the next change that the rules allow. Members are
 * named by their index.
 */
final class ReplicaPlacement {
    private static final long PARTS = 64;

    private final ZoneRule zones;
    private final int[] wanted;
    private final int[][] before;
    private final int[][] sets;
    private final BitSet[] held;
    private final int[] counts;

    /** @param before for each partition the members that hold it in the layout before */
    ReplicaPlacement(List<LayoutMember> members, ZoneRule zones, int[][] before) {
        this.zones = zones;
        this.before = before;
        held = new BitSet[members.size()];
        Arrays.setAll(held, i -> new BitSet(before.length));
        sets = before.clone();
        for (int partition = 0; partition < sets.length; partition++) {
            for (int member : sets[partition]) {
                held[member].set(partition);
            }
        }
        counts = Arrays.stream(held).mapToInt(BitSet::cardinality).toArray();
        wanted = ReplicaCounts.of(members, counts, zones, before.length);
    }

    int[] replicasOf(int partition) {
        return sets[partition];
    }

    /** How many partitions the member holds in a balanced layout. */
    int wanted(int member) {
        return wanted[member];
    }

    boolean holds(int member, int partition) {
        return held[member].get(partition);
    }

    /** The member of a partition that must go and holds most beyond its count, or -1 when all may stay. */
    int mostExcessive(int partition) {
        int[] set = sets[partition];
        int vacancies = zones.replicas() - set.length;
        boolean shared = vacancies < 0 || (zones.least() > 0 && vacancies < zones.zones() - zonesOf(set));
        int worst = -1;
        for (int member : set) {
            int beside = inZone(set, zones.zoneOf(member));
            boolean goes =
                    beside > zones.most() || (shared && (beside > 1 || (vacancies < 0 && zonesOf(set) == set.length)));
            if (goes && (worst < 0 || excess(member) > excess(worst))) {
                worst = member;
            }
        }
        return worst;
    }

    /** A partition that one member can hand to another: best one that moves anyway or returns, or -1. */
    int partitionFor(int from, int to) {
        BitSet its = held[from];
        int partition = (int) Long.remainderUnsigned(hash(from, to), sets.length) - 1;
        int found = -1;
        for (int left = counts[from]; left > 0; left--) {
            partition = its.nextSetBit(partition + 1);
            partition = partition < 0 ? its.nextSetBit(0) : partition;
            if (!mayHandOver(partition, from, to)) {
                continue;
            }
            if (!contains(before[partition], from) || contains(before[partition], to)) {
                return partition;
            }
            found = found < 0 ? partition : found;
        }
        return found;
    }

    /** Whether one member may hand its replica of the partition to the other. */
    boolean mayHandOver(int partition, int from, int to) {
        if (held[to].get(partition)) {
            return false;
        }
        int zone = zones.zoneOf(to);
        int old = zones.zoneOf(from);
        return zone == old
                || (inZone(sets[partition], zone) < zones.most()
                        && (zones.least() == 0 || inZone(sets[partition], old) > 1));
    }

    /** Whether a vacancy of the partition may go to the member. */
    boolean mayTake(int partition, int member) {
        int[] set = sets[partition];
        int beside = inZone(set, zones.zoneOf(member));
        int vacancies = zones.replicas() - set.length;
        return !held[member].get(partition)
                && beside < zones.most()
                && (beside == 0 || zones.least() == 0 || vacancies > zones.zones() - zonesOf(set));
    }

    /** How many partitions the member holds beyond its count; below 0 when it holds too few. */
    int excess(int member) {
        return counts[member] - wanted[member];
    }

    /** Who lacks more of its count comes first; members that lack about the same come in an order that looks random. */
    int compareByLack(int one, int other) {
        int compared = Long.compare(filled(one), filled(other));
        return compared != 0 ? compared : Long.compareUnsigned(hash(one, counts[one]), hash(other, counts[other]));
    }

    /** How much of its count a member holds, in {@link #PARTS}; that many when it lacks nothing. */
    private long filled(int member) {
        return wanted[member] == 0 ? Long.MAX_VALUE : PARTS * counts[member] / wanted[member];
    }

    private int inZone(int[] set, int zone) {
        int count = 0;
        for (int member : set) {
            count += zones.zoneOf(member) == zone ? 1 : 0;
        }
        return count;
    }

    private int zonesOf(int[] set) {
        int count = 0;
        for (int i = 0; i < set.length; i++) {
            boolean isNew = true;
            for (int k = 0; k < i; k++) {
                isNew &= zones.zoneOf(set[k]) != zones.zoneOf(set[i]);
            }
            count += isNew ? 1 : 0;
        }
        return count;
    }

    void add(int partition, int member) {
        int[] set = Arrays.copyOf(sets[partition], sets[partition].length + 1);
        set[set.length - 1] = member;
        sets[partition] = set;
        held[member].set(partition);
        counts[member]++;
    }

    void remove(int partition, int member) {
        sets[partition] =
                Arrays.stream(sets[partition]).filter(other -> other != member).toArray();
        held[member].clear(partition);
        counts[member]--;
    }

    private static boolean contains(int[] set, int member) {
        for (int other : set) {
            if (other == member) {
                return true;
            }
        }
        return false;
    }

    /** Mixes two numbers (the finalizer of SplitMix64). */
    private static long hash(int a, int b) {
        long mixed = ((long) a << 32 | b) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }
}
