package io.dotkv.cluster.api.layout;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.primitives.Ints;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.rules.RuleState;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The assignment of partitions to members, by node number, with the moves that are in progress. The register stores it
 * in this form. Its version is the placement number that every message of the data path carries. Immutable.
 */
public final class NumberedLayout {
    private final long version;
    private final int replicas;
    private final Placement[] placements;
    private final SortedSet<Integer> homes;
    private final RuleState ruleState;
    private final int highestNumber;
    private final boolean isMoving;
    private final Supplier<ImmutableListMultimap<Integer, PartitionId>> byMember = Suppliers.memoize(this::index);

    /**
     * @param version the placement number, from 1
     * @param replicas how many replicas a partition is to have, if there are so many members
     * @param placements for each partition its replicas; not copied, and changed by nobody from now on
     */
    public NumberedLayout(long version, int replicas, Placement[] placements) {
        this(version, replicas, placements, Collections.emptySortedSet(), RuleState.NONE);
    }

    private NumberedLayout(
            long version, int replicas, Placement[] placements, SortedSet<Integer> homes, RuleState ruleState) {
        if (version < 1) {
            throw new IllegalArgumentException("the version of a layout is 1 or more, not " + version);
        }
        if (replicas < 1 || replicas > PartitionId.MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "a partition has 1 to " + PartitionId.MAX_REPLICAS + " replicas, not " + replicas);
        }
        if (Integer.bitCount(placements.length) != 1 || placements.length > PartitionId.MAX_PARTITIONS) {
            throw new IllegalArgumentException("the number of partitions is a power of two up to "
                    + PartitionId.MAX_PARTITIONS + ", not " + placements.length);
        }
        int highest = 0;
        for (Placement placement : placements) {
            if (placement.version() < 1 || placement.version() > version) {
                throw new IllegalArgumentException(
                        "layout " + version + " cannot have a placement of layout " + placement.version());
            }
            highest = Math.max(highest, highestOf(placement));
        }
        this.version = version;
        this.replicas = replicas;
        this.placements = placements;
        this.homes = Collections.unmodifiableSortedSet(new TreeSet<>(homes));
        this.ruleState = ruleState;
        this.highestNumber = highest;
        this.isMoving = Arrays.stream(placements).anyMatch(Placement::isMoving);
    }

    private static int highestOf(Placement placement) {
        int highest = placement.former().isEmpty() ? 0 : placement.former().lastKey();
        for (int member : placement.holders()) {
            highest = Math.max(highest, member);
        }
        return highest;
    }

    /**
     * The first layout of a cluster: partitions go round the members in order. Where that does not come out even, a few
     * are placed otherwise, so that each member holds the same number within one and nothing has to move.
     *
     * @param members how many there are; they have the numbers from 1
     */
    public static NumberedLayout first(int members, int partitions, int replicas) {
        return first(members, partitions, replicas, Regions.NONE);
    }

    /** The same within each region. */
    static NumberedLayout first(int members, int partitions, int replicas, Regions regions) {
        int[][] sets = new int[partitions][0];
        regions.groups(IntStream.rangeClosed(1, members).toArray()).forEach((region, group) -> {
            int count = regions.isOn() ? regions.replicas().of(region) : replicas;
            if (count > 0) {
                int[][] part = spread(group, partitions, count);
                Arrays.setAll(sets, partition -> Ints.concat(sets[partition], part[partition]));
            }
        });
        return new NumberedLayout(
                1,
                replicas,
                Arrays.stream(sets).map(set -> Placement.stable(1, set)).toArray(Placement[]::new));
    }

    private static int[][] spread(int[] members, int partitions, int replicas) {
        int[][] round = new int[partitions][Math.min(replicas, members.length)];
        for (int partition = 0; partition < partitions; partition++) {
            int start = partition;
            Arrays.setAll(round[partition], copy -> members[(start + copy) % members.length]);
        }
        List<LayoutMember> equal = Arrays.stream(members)
                .mapToObj(number -> new LayoutMember(number, "", 1))
                .toList();
        return LayoutFunction.next(equal, replicas, round);
    }

    /** The placement number, from 1. */
    public long version() {
        return version;
    }

    /** How many replicas a partition is to have, if there are so many members. */
    public int replicas() {
        return replicas;
    }

    public int partitions() {
        return placements.length;
    }

    public Placement placementOf(int partition) {
        return placements[partition];
    }

    /** The partitions for whose placement the condition holds, in ascending order. */
    public List<PartitionId> which(Predicate<Placement> condition) {
        return IntStream.range(0, placements.length)
                .filter(partition -> condition.test(placements[partition]))
                .mapToObj(PartitionId::new)
                .toList();
    }

    /**
     * The members that were chosen to run the commands of their regions. A region without such a member uses its
     * replica with the lowest number.
     */
    public SortedSet<Integer> homes() {
        return homes;
    }

    /** How each database is partitioned. */
    public PartitionRules rules() {
        return ruleState.current();
    }

    public RuleState ruleState() {
        return ruleState;
    }

    /** The next version, which is also that of every placement. No partition may be moving. */
    public NumberedLayout renewed() {
        return next(Arrays.stream(placements)
                .map(placement -> placement.renewed(version + 1))
                .toArray(Placement[]::new));
    }

    /** The same under the first version of the next {@linkplain RuleState generation}. */
    public NumberedLayout inNextGeneration() {
        return new NumberedLayout(RuleState.nextGeneration(version), replicas, placements, homes, ruleState);
    }

    /** The same version with other rules. */
    public NumberedLayout with(RuleState others) {
        return new NumberedLayout(version, replicas, placements, homes, others);
    }

    /** Whether any partition moves. */
    public boolean isMoving() {
        return isMoving;
    }

    /** Whether the member has a replica of any partition. */
    public boolean isHolder(int member) {
        return byMember.get().containsKey(member);
    }

    /** The partitions that a member has a replica of, in ascending order. */
    public List<PartitionId> heldBy(int member) {
        return byMember.get().get(member);
    }

    private ImmutableListMultimap<Integer, PartitionId> index() {
        ImmutableListMultimap.Builder<Integer, PartitionId> index = ImmutableListMultimap.builder();
        for (int number = 0; number < placements.length; number++) {
            PartitionId partition = new PartitionId(number);
            for (int member : placements[number].holders()) {
                index.put(member, partition);
            }
        }
        return index.build();
    }

    /** The highest node number that it names. */
    public int highestNumber() {
        return highestNumber;
    }

    /** The next version, in which partitions begin to move to the members that are given for them. */
    public NumberedLayout withMoves(SortedMap<PartitionId, List<Integer>> targets) {
        Placement[] changed = placements.clone();
        targets.forEach((partition, target) -> changed[partition.number()] = placements[partition.number()].moved(
                version + 1, target.stream().mapToInt(Integer::intValue).toArray()));
        return next(changed);
    }

    /** The next version, in which the moves of these partitions have come one phase further. */
    public NumberedLayout withAdvanced(Collection<PartitionId> partitions, IntUnaryOperator bootOf) {
        Placement[] changed = placements.clone();
        partitions.forEach(partition ->
                changed[partition.number()] = placements[partition.number()].advanced(version + 1, bootOf));
        return next(changed);
    }

    /** The next version, in which the moves of these partitions are given up. */
    public NumberedLayout withAborted(Collection<PartitionId> partitions, IntUnaryOperator bootOf) {
        Placement[] changed = placements.clone();
        partitions.forEach(
                partition -> changed[partition.number()] = placements[partition.number()].aborted(version + 1, bootOf));
        return next(changed);
    }

    /**
     * The next version after members have gone for good, if that takes the majority from any partition; see
     * {@link Placement#afterLoss}. Otherwise the same.
     *
     * @param isMember whether a number is that of a member
     * @param bootOf the newest boot of a member
     * @param able the members that can hold partitions of which all replicas are lost, at least one
     */
    public NumberedLayout afterLoss(IntPredicate isMember, IntUnaryOperator bootOf, int[] able) {
        return afterLoss(isMember, bootOf, able, member -> false);
    }

    /** The same where regions may have been given up. A move to their survivors goes on with those that are left. */
    public NumberedLayout afterLoss(
            IntPredicate isMember, IntUnaryOperator bootOf, int[] able, IntPredicate isGivenUp) {
        Placement[] changed = new Placement[placements.length];
        boolean isSame = true;
        for (int partition = 0; partition < placements.length; partition++) {
            int[] others = new int[Math.min(replicas, able.length)];
            for (int copy = 0; copy < others.length; copy++) {
                others[copy] = able[(partition + copy) % able.length];
            }
            Placement before = placements[partition];
            if (!before.isLeaving(isGivenUp) || !before.hasDataAt(isMember)) {
                changed[partition] = before.afterLoss(version + 1, isMember, bootOf, others);
            } else {
                changed[partition] = Arrays.stream(before.next()).allMatch(isMember)
                        ? before
                        : before.toSurvivors(version + 1, isMember, bootOf);
            }
            isSame &= changed[partition].equals(placements[partition]);
        }
        return isSame ? this : next(changed);
    }

    /** The next version after a region was given up; see {@link Placement#toSurvivors}. */
    public NumberedLayout toSurvivors(IntPredicate isMember, IntUnaryOperator bootOf) {
        return next(Arrays.stream(placements)
                .map(placement -> placement.toSurvivors(version + 1, isMember, bootOf))
                .toArray(Placement[]::new));
    }

    /** The same placements with other homes, under a version. */
    public NumberedLayout withHomes(long newVersion, SortedSet<Integer> others) {
        return new NumberedLayout(newVersion, replicas, placements, others, ruleState);
    }

    private NumberedLayout next(Placement[] changed) {
        return new NumberedLayout(version + 1, replicas, changed, homes, ruleState);
    }

    /** The same with another number of replicas as the aim. */
    public NumberedLayout withReplicas(int wanted) {
        return new NumberedLayout(version, wanted, placements, homes, ruleState);
    }

    /** The same without the former holders whose actors are retired. */
    public NumberedLayout without(SortedMap<Integer, Integer> floors) {
        Placement[] changed = null;
        for (int partition = 0; partition < placements.length; partition++) {
            Placement rest = placements[partition].without(floors);
            if (!rest.equals(placements[partition])) {
                changed = changed == null ? placements.clone() : changed;
                changed[partition] = rest;
            }
        }
        return changed == null ? this : new NumberedLayout(version, replicas, changed, homes, ruleState);
    }

    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof NumberedLayout layout
                        && version == layout.version
                        && replicas == layout.replicas
                        && homes.equals(layout.homes)
                        && ruleState.equals(layout.ruleState)
                        && Arrays.equals(placements, layout.placements));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version) * 31 + placements.length;
    }

    @Override
    public String toString() {
        return "layout " + version + " of " + placements.length + " partitions";
    }
}
