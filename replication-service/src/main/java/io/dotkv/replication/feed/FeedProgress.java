package io.dotkv.replication.feed;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The positions of one watch, and which of its partitions have changes. A partition is caught up when its position has
 * the whole clock of its source, gaps included. It is stalled while events of that clock wait for missing ones.
 *
 * <p>A partition whose position has reached its source is <i>synced</i>: the position moves on with the source, until
 * {@link #unsync} says that the next clock may have a change for this watch. So an idle watch stores no positions, and
 * writes of other keys cost it nothing.
 *
 * <p>One thread at a time.
 */
final class FeedProgress {
    /** By so much the time of a position may go back when that of the source replaces it. */
    private static final long SLACK_MILLIS = 1_000;

    private final boolean isStates;
    private final Function<PartitionId, ClockPoller.@Nullable Source> sources;
    private long beganNanos;

    private final BitSet followed = new BitSet();
    private final BitSet unsynced = new BitSet();
    private final BitSet catchingUp = new BitSet();
    /** A replica is asked even without changes: it then checks the filter, and holds its log. */
    private final BitSet unasked = new BitSet();
    /** These partitions come after the others, until no other has changes. */
    private final BitSet served = new BitSet();
    /** The positions that take memory for this watch alone. */
    private final BitSet unshared = new BitSet();

    /** None until a replica has said what "now" is. A synced partition has one only while it is ahead of its source. */
    private final ByPartition<FeedPosition> positions = new ByPartition<>();
    /** What the first source had, until the partition has caught up. */
    private final ByPartition<DotSet> goals = new ByPartition<>();

    private final Map<PartitionId, Stall> stalls = new TreeMap<>();

    /**
     * @param awaited a clock that could not be delivered whole
     * @param exhausted the source, if it had nothing to deliver when it was asked last
     */
    private record Stall(DotSet awaited, ClockPoller.@Nullable Source exhausted) {}

    /** A partition with changes to fetch. */
    record Behind(PartitionId partition, FeedPosition position, ClockPoller.Source source) {}

    FeedProgress(FeedFilter filter, Function<PartitionId, ClockPoller.@Nullable Source> sources, long beganNanos) {
        this.isStates = filter.mode() == FeedFilter.Mode.STATES;
        this.sources = sources;
        this.beganNanos = beganNanos;
    }

    /** From this time on, {@link #unsync} is called. Earlier sources are not used. */
    void begin(long nowNanos) {
        beganNanos = nowNanos;
    }

    boolean hasSource(PartitionId partition) {
        return sources.apply(partition) != null;
    }

    /** A clock that was polled for another watch can lack writes from before this one. */
    private ClockPoller.@Nullable Source source(int at) {
        ClockPoller.Source polled = sources.apply(new PartitionId(at));
        return polled != null && polled.isAfter(beganNanos) ? polled : null;
    }

    /** Follows exactly these partitions. New ones begin at the given position, or now if there is none. */
    void follow(Set<PartitionId> partitions, Function<PartitionId, Optional<FeedPosition>> start) {
        forget(partitions().filter(each -> !partitions.contains(each)).toList());
        for (PartitionId partition : partitions) {
            int at = partition.number();
            if (!followed.get(at)) {
                List.of(followed, unsynced, catchingUp, unasked).forEach(set -> set.set(at));
                start.apply(partition).ifPresent(first -> store(at, first, first.equals(FeedPosition.BEGINNING)));
            }
        }
    }

    void forget(Collection<PartitionId> partitions) {
        for (PartitionId partition : partitions) {
            int at = partition.number();
            List.of(followed, unsynced, catchingUp, unshared).forEach(set -> set.clear(at));
            positions.remove(at);
            goals.remove(at);
            stalls.remove(partition);
        }
    }

    Stream<PartitionId> partitions() {
        return followed.stream().mapToObj(PartitionId::new);
    }

    /**
     * Keeps the position of a partition where it is, before its source changes. False if it is not followed.
     *
     * @param isShared whether many watches keep the same position
     */
    boolean unsync(PartitionId partition, boolean isShared) {
        int at = partition.number();
        if (followed.get(at) && !unsynced.get(at)) {
            dropIfReached(at);
            store(at, Objects.requireNonNull(positionOf(at)), isShared && positions.get(at) == null);
            unsynced.set(at);
        }
        return followed.get(at);
    }

    /** Whether each new clock matters, even one without a change of the watched keys. */
    boolean needsEachClock() {
        return !unsynced.isEmpty() && unsynced.stream().anyMatch(at -> hasSource(new PartitionId(at)));
    }

    /** Drops the positions that their sources have reached. Returns how many are left for this watch alone. */
    int compact() {
        for (int at = unshared.nextSetBit(0); at >= 0; at = unshared.nextSetBit(at + 1)) {
            dropIfReached(at);
        }
        return unshared.cardinality();
    }

    private void store(int at, FeedPosition position, boolean isShared) {
        positions.put(at, position);
        unshared.set(at, !isShared);
    }

    private void dropIfReached(int at) {
        FeedPosition own = positions.get(at);
        if (own == null || unsynced.get(at)) {
            return;
        }
        ClockPoller.Source source = Objects.requireNonNull(source(at));
        FeedPosition common = source.position(isStates);
        if (common.currentMillis() > Math.max(0, own.currentMillis() - SLACK_MILLIS)
                && common.seen().containsAll(own.seen())
                && source.clock().containsAll(own.shown())) {
            positions.remove(at);
            unshared.clear(at);
        }
    }

    private @Nullable FeedPosition positionOf(int at) {
        FeedPosition own = positions.get(at);
        if (unsynced.get(at)) {
            return own;
        }
        FeedPosition common = Objects.requireNonNull(source(at)).position(isStates);
        return own == null
                ? common
                : FeedPosition.after(
                                own.seen().union(common.seen()), Math.max(own.currentMillis(), common.currentMillis()))
                        .passing(own.shown().union(common.shown()));
    }

    /** The positions of the partitions whose source has more, with that source; those whose turn it is first. */
    List<Behind> behind() {
        List<Behind> behind = new ArrayList<>();
        List<Behind> later = new ArrayList<>();
        for (int at = unsynced.nextSetBit(0); at >= 0; at = unsynced.nextSetBit(at + 1)) {
            ClockPoller.Source source = source(at);
            Behind found = source == null ? null : compare(new PartitionId(at), source);
            if (found != null) {
                (served.get(at) ? later : behind).add(found);
            }
        }
        if (behind.isEmpty()) {
            served.clear();
        }
        behind.addAll(later);
        return behind;
    }

    private @Nullable Behind compare(PartitionId partition, ClockPoller.Source source) {
        int at = partition.number();
        Stall stall = stalls.get(partition);
        if (stall != null && !unasked.get(at) && source.isLike(stall.exhausted)) {
            return null;
        }
        FeedPosition common = source.position(isStates);
        FeedPosition position = positions.get(at);
        if (position == null) {
            boolean isCommon = common.shown().isEmpty() && source.hasMajority();
            position = isCommon ? common : FeedPosition.after(common.seen(), 0);
            store(at, position, isCommon);
            goals.put(at, common.seen());
        } else if (catchingUp.get(at) && goals.get(at) == null) {
            goals.put(at, source.clock());
        }
        if (unasked.get(at) || !has(position, source.clock())) {
            return new Behind(partition, position, source);
        }
        stalls.remove(partition);
        caughtUp(at);
        unsynced.set(at, !position.seen().containsAll(common.seen()));
        dropIfReached(at);
        return null;
    }

    private void caughtUp(int at) {
        catchingUp.clear(at);
        goals.remove(at);
    }

    private boolean has(FeedPosition position, DotSet clock) {
        return isStates ? position.hasAllOf(clock) : position.hasEventsOf(clock);
    }

    /** The partitions whose further events wait for events that their source lacks. */
    Set<PartitionId> stalled() {
        return stalls.keySet();
    }

    /** A page is being delivered. */
    void advance(Behind asked, FeedPage page, boolean hasMajority, long wallMillis) {
        int at = page.partition().number();
        FeedPosition before = asked.position;
        FeedPosition after = page.position();
        DotSet clock = asked.source.clock();
        boolean isWhole = has(after, clock);
        // Only another clock can bring the events that a gap or the causal order waits for.
        boolean waits = !isStates
                && !isWhole
                && after.seen().equals(before.seen())
                && after.shown().equals(before.shown());
        Stall stall = stalls.remove(page.partition());
        if (waits) {
            stalls.put(page.partition(), new Stall(clock, asked.source));
        } else if (stall != null && !has(after, stall.awaited)) {
            stalls.put(page.partition(), new Stall(stall.awaited, null));
        }
        long currentMillis = !isStates ? after.currentMillis() : isWhole ? wallMillis : before.currentMillis();
        // A replica that is cut off does not know how far the history goes.
        store(at, after.currentAt(hasMajority || page.isResync() ? currentMillis : before.currentMillis()), false);
        unasked.clear(at);
        served.set(at);
        DotSet goal = goals.get(at);
        if (goal != null && has(after, goal)) {
            caughtUp(at);
        }
    }

    /** Notes that there are no more changes at this time, where that is so and a majority can be reached. */
    void currentAt(long wallMillis, Predicate<PartitionId> isAvailable) {
        for (int at = unshared.nextSetBit(0); at >= 0; at = unshared.nextSetBit(at + 1)) {
            ClockPoller.Source source = source(at);
            FeedPosition position = Objects.requireNonNull(positionOf(at));
            if (source != null
                    && has(position, source.clock())
                    && (position.currentMillis() == 0 || isAvailable.test(new PartitionId(at)))) {
                positions.put(at, position.currentAt(wallMillis));
            }
        }
    }

    /** Has every partition asked for once more. */
    void askAgain() {
        partitions().forEach(partition -> unsync(partition, true));
        unasked.or(followed);
    }

    boolean isCaughtUp() {
        return catchingUp.isEmpty();
    }

    /** Empty while some partition has none yet. */
    Optional<SortedMap<PartitionId, FeedPosition>> positions() {
        SortedMap<PartitionId, FeedPosition> all = new TreeMap<>();
        for (int at = followed.nextSetBit(0); at >= 0; at = followed.nextSetBit(at + 1)) {
            FeedPosition position = positionOf(at);
            if (position == null) {
                return Optional.empty();
            }
            all.put(new PartitionId(at), position);
        }
        return Optional.of(all);
    }
}
