package io.dotkv.cluster.api.layout;

import io.dotkv.kernel.PartitionId;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The replicas of one partition, by node number. While the partition moves it has two sets of replicas. Immutable.
 *
 * <pre>
 * phase      a write reaches its level in  reads ask
 * ---------  ----------------------------  ---------
 * STABLE     current                       current
 * JOINING    current, and also in next     current
 * LEAVING    current, and also in next     next
 * RETURNING  current, and also in next     next
 * </pre>
 *
 * <p>The new replicas fill themselves while the phase is {@code JOINING}. The rules for each transition, and why no
 * acknowledged write is lost: {@code docs/internals/decisions/0031-moving-partitions.md}.
 */
public final class Placement {
    private final long version;
    private final Phase phase;
    private final int[] current;
    private final int[] next;
    private final SortedMap<Integer, Integer> former;

    /** How far a move has come. */
    public enum Phase {
        /** Nothing moves. */
        STABLE,
        /** The new replicas take writes and catch up. */
        JOINING,
        /** The new replicas answer reads. Those that are not among the next are about to let go. */
        LEAVING,
        /** The move was aborted while {@code LEAVING}: the same phase with the two sets exchanged. */
        RETURNING
    }

    /**
     * @param version the version of the layout that has this placement first; replicas refuse requests of an older one
     * @param current the members that hold the partition, the preferred coordinator first; not changed from now on
     * @param next the members that are to hold it; the same while nothing moves
     * @param former members that hold it no more, each with its last boot that may have written here, until its actors
     *     are retired
     */
    public Placement(long version, Phase phase, int[] current, int[] next, SortedMap<Integer, Integer> former) {
        check(current);
        check(next);
        if (phase == Phase.STABLE && !Arrays.equals(current, next)) {
            throw new IllegalArgumentException("a partition that does not move has one set of replicas");
        }
        this.version = version;
        this.phase = phase;
        this.current = current;
        this.next = next;
        this.former = former;
    }

    private static void check(int[] set) {
        if (set.length < 1 || set.length > PartitionId.MAX_REPLICAS || !areDistinctNumbers(set)) {
            throw new IllegalArgumentException("a partition has 1 to " + PartitionId.MAX_REPLICAS
                    + " replicas on different numbered members, not " + Arrays.toString(set));
        }
    }

    private static boolean areDistinctNumbers(int[] set) {
        boolean areDistinct = true;
        for (int index = 0; index < set.length; index++) {
            areDistinct &= set[index] > 0;
            for (int before = 0; before < index; before++) {
                areDistinct &= set[before] != set[index];
            }
        }
        return areDistinct;
    }

    /** A placement that does not move. */
    public static Placement stable(long version, int... replicas) {
        return new Placement(version, Phase.STABLE, replicas, replicas, Collections.emptySortedMap());
    }

    /** The version of the layout that has it first. */
    public long version() {
        return version;
    }

    public Phase phase() {
        return phase;
    }

    public boolean isMoving() {
        return phase != Phase.STABLE;
    }

    /** Whether the partition moves, and the next replicas answer reads. */
    public boolean isReadAtNext() {
        return phase == Phase.LEAVING || phase == Phase.RETURNING;
    }

    /** Whether the partition moves away from its previous replicas. */
    public boolean canAbort() {
        return phase == Phase.JOINING || phase == Phase.LEAVING;
    }

    /** The members that hold the partition; not to be changed. */
    public int[] current() {
        return current;
    }

    /** The members that are to hold it; not to be changed. */
    public int[] next() {
        return next;
    }

    /** The members that are no holders any more and whose events may still be in the clocks, with their last boot. */
    public SortedMap<Integer, Integer> former() {
        return former;
    }

    /** The members whose answers count for a read; not to be changed. */
    public int[] readers() {
        return isReadAtNext() ? next : current;
    }

    /** All members that have a replica, the readers first; not to be changed. */
    public int[] holders() {
        if (!isMoving()) {
            return current;
        }
        int[] others = isReadAtNext() ? current : next;
        return IntStream.concat(Arrays.stream(readers()), Arrays.stream(others))
                .distinct()
                .toArray();
    }

    /** Whether the member has a replica. */
    public boolean isHeldBy(int member) {
        return contains(current, member) || contains(next, member);
    }

    /** Whether the member has a replica that still catches up, and did not have one before. */
    public boolean isJoining(int member) {
        return phase == Phase.JOINING && !contains(current, member) && contains(next, member);
    }

    /** Whether the member may have written here, so that its events are in the clocks. */
    public boolean hasEventsOf(int member) {
        return isHeldBy(member) || former.containsKey(member);
    }

    /** Whether a set of members has this one. */
    public static boolean contains(int[] set, int member) {
        for (int each : set) {
            if (each == member) {
                return true;
            }
        }
        return false;
    }

    /** The same replicas, which refuse the requests of all earlier layouts. */
    Placement renewed(long newVersion) {
        return new Placement(newVersion, phase, current, next, former);
    }

    /** The partition begins to move to these members. */
    Placement moved(long newVersion, int[] target) {
        return new Placement(newVersion, Phase.JOINING, current, target, former);
    }

    /**
     * The next phase of a move.
     *
     * @param bootOf the newest boot of a member
     */
    Placement advanced(long newVersion, IntUnaryOperator bootOf) {
        return switch (phase) {
            case STABLE -> throw new IllegalStateException("a partition that does not move has no next phase");
            case JOINING -> new Placement(newVersion, Phase.LEAVING, current, next, former);
            case LEAVING, RETURNING -> settled(newVersion, next, current, bootOf);
        };
    }

    /**
     * A move is given up: the members that held the partition before hold it on. They have had every write all along.
     * Once the next replicas answer reads, those have to refuse reads first, as at the end of any move.
     */
    Placement aborted(long newVersion, IntUnaryOperator bootOf) {
        return switch (phase) {
            case JOINING -> settled(newVersion, current, next, bootOf);
            case LEAVING ->
                new Placement(newVersion, Phase.RETURNING, /* current= */ next, /* next= */ current, former);
            case STABLE, RETURNING ->
                throw new IllegalStateException("a partition that is " + phase + " has no move that can be given up");
        };
    }

    private Placement settled(long newVersion, int[] staying, int[] others, IntUnaryOperator bootOf) {
        SortedMap<Integer, Integer> gone = new TreeMap<>(former);
        for (int member : others) {
            if (!contains(staying, member)) {
                gone.merge(member, bootOf.applyAsInt(member), Math::max);
            }
        }
        return new Placement(newVersion, Phase.STABLE, staying, staying, gone);
    }

    /**
     * Whether the members that are left have all acknowledged writes: a majority of the current ones, or of the next
     * ones once these answer reads.
     *
     * @param isMember whether a number is that of a member
     */
    public boolean isWholeWith(IntPredicate isMember) {
        return hasMajority(current, isMember) || (isReadAtNext() && hasMajority(next, isMember));
    }

    /** Whether the condition holds for a majority of a set of members. */
    public static boolean hasMajority(int[] set, IntPredicate isMember) {
        return Arrays.stream(set).filter(isMember).count() > set.length / 2;
    }

    /**
     * Members are gone for good. While enough others are left for a majority, their places stay until the partition has
     * moved. A move that cannot end without them ends now, on the side that has everything. When neither side has,
     * those that are left hold the partition alone; when there are none, others begin with nothing.
     *
     * @param isMember whether a number is that of a member
     * @param bootOf the newest boot of a member
     * @param others who is to hold the partition when all is lost
     */
    Placement afterLoss(long newVersion, IntPredicate isMember, IntUnaryOperator bootOf, int[] others) {
        boolean isCurrentLeft = hasMajority(current, isMember);
        boolean isNextLeft = hasMajority(next, isMember);
        if (isCurrentLeft && isNextLeft) {
            return this;
        }
        if (isWholeWith(isMember)) {
            return isCurrentLeft
                    ? settled(newVersion, current, next, bootOf)
                    : settled(newVersion, next, current, bootOf);
        }
        // One that still joins has no vote, and would wait for more voters than are left.
        int[] left = Arrays.stream(phase == Phase.JOINING ? current : holders())
                .filter(isMember)
                .toArray();
        if (left.length == 0) {
            left = Arrays.stream(next).filter(isMember).limit(1).toArray();
        }
        return settled(newVersion, left.length == 0 ? others : left, holders(), bootOf);
    }

    /** Whether some of these members has each write that a majority has acknowledged. */
    public boolean isCoveredBy(IntPredicate isLeft) {
        return !hasMajority(source(isLeft), isLeft.negate());
    }

    /** Whether any of these members has a replica that is not new and still being filled. */
    public boolean hasDataAt(IntPredicate isLeft) {
        return Arrays.stream(source(isLeft)).anyMatch(isLeft);
    }

    /** The set that the members that are left continue from: the readers, unless the current ones are better off. */
    private int[] source(IntPredicate isLeft) {
        boolean isNextAsGood = !hasMajority(next, isLeft.negate())
                || (hasMajority(current, isLeft.negate()) && Arrays.stream(next).anyMatch(isLeft));
        return isReadAtNext() && isNextAsGood ? next : current;
    }

    /**
     * A region was given up: the partition moves to its replicas that are left, in place of any other move. They do not
     * hold it alone at once, because a write that a majority has acknowledged may be at only one of them.
     *
     * @param isMember whether a number is that of a member; the partition {@linkplain #hasDataAt has data} at one
     */
    Placement toSurvivors(long newVersion, IntPredicate isMember, IntUnaryOperator bootOf) {
        if (Arrays.stream(holders()).allMatch(isMember)) {
            return this;
        }
        if (isReadAtNext() && Arrays.stream(next).allMatch(isMember)) {
            return new Placement(newVersion, phase, current, next, former);
        }
        int[] source = source(isMember);
        int[] left = Arrays.stream(source).filter(isMember).toArray();
        Placement settled = settled(newVersion, source, holders(), bootOf);
        return left.length == source.length ? settled : settled.moved(newVersion, left);
    }

    /** Whether the partition is on its way {@linkplain #toSurvivors to the survivors} of a region that was given up. */
    public boolean isLeaving(IntPredicate isGivenUp) {
        return Arrays.stream(current).anyMatch(isGivenUp);
    }

    /** Without the former holders whose actors are retired. */
    Placement without(SortedMap<Integer, Integer> floors) {
        if (former.isEmpty()) {
            return this;
        }
        SortedMap<Integer, Integer> rest = new TreeMap<>(former);
        rest.entrySet().removeIf(each -> floors.getOrDefault(each.getKey(), 0) > each.getValue());
        return rest.size() == former.size() ? this : new Placement(version, phase, current, next, rest);
    }

    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof Placement that
                        && version == that.version
                        && phase == that.phase
                        && Arrays.equals(current, that.current)
                        && Arrays.equals(next, that.next)
                        && former.equals(that.former));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version) * 31 + Arrays.hashCode(current);
    }

    @Override
    public String toString() {
        return isMoving()
                ? phase + " " + Arrays.toString(current) + " to " + Arrays.toString(next)
                : Arrays.toString(current);
    }
}
