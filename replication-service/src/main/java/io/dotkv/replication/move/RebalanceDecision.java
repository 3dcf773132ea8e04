package io.dotkv.replication.move;

import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Determines which moves of partitions can enter their next phase, by what the replicas answer.
 *
 * <pre>
 * from     to       when
 * -------  -------  ---------------------------------------------------------------------------------------------
 * JOINING  LEAVING  the new replicas vote: they have pulled, under this placement, from enough of the current ones;
 *                   and if there are to be fewer replicas, a majority of them has everything that enough of the
 *                   current ones had, which voted under this placement
 * LEAVING  STABLE   enough of the current replicas refuse reads of older placements, and so does each live one;
 *                   and a majority of the next has everything that the leaving ones had then
 * </pre>
 *
 * <p>Enough are N − W + 1 of N replicas, for a majority W: each quorum has one of them. Quorums of five replicas and of
 * three of these need not have any in common, so that fewer replicas must have everything before they answer alone. The
 * second condition of the last row is for writes below {@code QUORUM}, which only a leaving replica may have. With
 * regions, the conditions on enough replicas hold for each {@link LocalMove} too.
 *
 * <p>It remembers what the replicas had. Whoever goes on in its place begins anew with that. One thread.
 */
final class RebalanceDecision {
    /** A replica that knows the placement, and so takes nothing more under older ones. */
    private record Source(PartitionId partition, int member, long placement) {}

    /** What each had when it was first seen to know the placement. */
    private final LinkedHashMap<Source, DotSet> had = new LinkedHashMap<>();

    /**
     * The next step, if there is one.
     *
     * @param clocks of each partition that moves, what its replicas have answered, by node number
     * @param isAlive whether a member is believed to be there, or to be back soon
     * @param local what a move changes for each region
     * @param isMember whether a number is that of a member
     */
    Optional<LayoutChange> next(
            NumberedLayout layout,
            Map<PartitionId, Map<Integer, PartitionClock>> clocks,
            IntPredicate isAlive,
            Function<Placement, List<LocalMove>> local,
            IntPredicate isMember) {
        had.keySet()
                .removeIf(source ->
                        layout.placementOf(source.partition().number()).version() != source.placement());
        List<PartitionId> ready = new ArrayList<>();
        clocks.forEach((partition, answers) -> {
            Placement placement = layout.placementOf(partition.number());
            boolean isReady = switch (placement.phase()) {
                case STABLE -> false;
                case JOINING ->
                    haveJoined(placement, answers)
                            && areNotTooFew(partition, placement, answers, enough(placement, isMember))
                            && local.apply(placement).stream()
                                    .allMatch(move -> areNotTooFew(partition, placement, answers, move));
                case LEAVING, RETURNING ->
                    isFenced(placement, answers, isAlive, enough(placement, isMember))
                            && local.apply(placement).stream().allMatch(move -> isFenced(placement, answers, move))
                            && isCopied(partition, placement, answers, leaving(placement), placement.next());
            };
            if (isReady) {
                ready.add(partition);
            }
        });
        return ready.isEmpty() ? Optional.empty() : Optional.of(new LayoutChange.Advance(layout.version(), ready));
    }

    /**
     * Whether a partition stays where it is: a new replica is on a node that is a member no more, or writes wait for
     * new replicas that are away, while enough of the current ones are there.
     *
     * @param isMember whether a number is that of a member
     * @param isAway whether a member has been dead for long
     */
    static boolean isHopeless(Placement placement, IntPredicate isMember, IntPredicate isAway) {
        IntPredicate isThere = isMember.and(isAway.negate());
        return placement.phase() == Placement.Phase.JOINING
                && (Arrays.stream(placement.next())
                                .anyMatch(member -> placement.isJoining(member) && !isMember.test(member))
                        || (Placement.hasMajority(placement.current(), isThere)
                                && !Placement.hasMajority(placement.next(), isThere)));
    }

    private static boolean haveJoined(Placement placement, Map<Integer, PartitionClock> answers) {
        return Arrays.stream(placement.next())
                .filter(placement::isJoining)
                .allMatch(member -> votes(answers.get(member), placement));
    }

    /** Whether a replica votes under this placement. */
    private static boolean votes(@Nullable PartitionClock clock, Placement placement) {
        return clock != null && clock.voting() && clock.placement() >= placement.version();
    }

    /** Whether fewer replicas than before have everything, or there are not to be fewer. */
    private boolean areNotTooFew(
            PartitionId partition, Placement placement, Map<Integer, PartitionClock> answers, int enough) {
        int[] current = placement.current();
        int[] voters = Arrays.stream(current)
                .filter(member -> votes(answers.get(member), placement))
                .toArray();
        return placement.next().length >= current.length
                || (voters.length >= enough && isCopied(partition, placement, answers, voters, placement.next()));
    }

    /** The same for the local writes of one region. */
    private boolean areNotTooFew(
            PartitionId partition, Placement placement, Map<Integer, PartitionClock> answers, LocalMove move) {
        int[] voters = move.from().stream()
                .filter(member -> votes(answers.get(member), placement))
                .mapToInt(Integer::intValue)
                .toArray();
        return !move.needsCopy(placement)
                || (voters.length >= move.enough()
                        && isCopied(partition, placement, answers, voters, Ints.toArray(move.to())));
    }

    private static boolean isFenced(Placement placement, Map<Integer, PartitionClock> answers, LocalMove move) {
        return move.from().stream()
                        .map(answers::get)
                        .filter(clock -> clock != null && clock.placement() >= placement.version())
                        .count()
                >= move.enough();
    }

    /** So many current replicas have one in common with each quorum, or are all that a lost region has left. */
    private static int enough(Placement placement, IntPredicate isMember) {
        return Topology.donors(placement.current().length, (int)
                Arrays.stream(placement.current()).filter(isMember).count());
    }

    /** Whether no read of an older placement can reach its level any more. */
    private static boolean isFenced(
            Placement placement, Map<Integer, PartitionClock> answers, IntPredicate isAlive, int enough) {
        int refusing = 0;
        for (int member : placement.current()) {
            PartitionClock clock = answers.get(member);
            if (clock != null && clock.placement() >= placement.version()) {
                refusing++;
            } else if (isAlive.test(member)) {
                return false;
            }
        }
        return refusing >= enough;
    }

    private static int[] leaving(Placement placement) {
        return Arrays.stream(placement.current())
                .filter(member -> !Placement.contains(placement.next(), member))
                .toArray();
    }

    /** Whether a majority of the targets has what each source had that has answered. */
    private boolean isCopied(
            PartitionId partition,
            Placement placement,
            Map<Integer, PartitionClock> answers,
            int[] sources,
            int[] targets) {
        boolean isCopied = true;
        for (int member : sources) {
            PartitionClock clock = answers.get(member);
            if (clock == null || clock.placement() < placement.version()) {
                continue;
            }
            DotSet all =
                    had.computeIfAbsent(new Source(partition, member, placement.version()), source -> clock.clock());
            long with = Arrays.stream(targets)
                    .filter(next -> {
                        PartitionClock theirs = answers.get(next);
                        return theirs != null && theirs.clock().containsAll(all);
                    })
                    .count();
            isCopied &= with >= Consistency.QUORUM.required(targets.length);
        }
        return isCopied;
    }
}
