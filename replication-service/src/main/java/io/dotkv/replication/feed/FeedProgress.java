package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The positions of one watch, and which of its partitions have changes. A partition is caught up when its position has
 * the whole clock of its source, gaps included. It is stalled while events of that clock wait for missing ones.
 *
 * <p>One thread at a time.
 */
final class FeedProgress {
    private final boolean isStates;
    private final Function<PartitionId, ClockPoller.@Nullable Source> sources;
    private final long beganNanos;

    /** The partition that was served longest ago comes first. */
    private final LinkedHashMap<PartitionId, Followed> followed = new LinkedHashMap<>();

    private static final class Followed {
        /** Null until a replica has said what "now" is. */
        private @Nullable FeedPosition position;

        /** What the first source had. */
        private @Nullable DotSet goal;

        private boolean isCaughtUp;

        /** A replica is asked even without changes: it then checks the filter, and holds its log. */
        private boolean wasAsked;

        /** The source when it last had nothing to deliver. */
        private ClockPoller.@Nullable Source exhausted;

        /** While it is stalled: a clock that could not be delivered whole. */
        private @Nullable DotSet awaited;
    }

    FeedProgress(FeedFilter filter, Function<PartitionId, ClockPoller.@Nullable Source> sources, long beganNanos) {
        this.isStates = filter.mode() == FeedFilter.Mode.STATES;
        this.sources = sources;
        this.beganNanos = beganNanos;
    }

    boolean hasSource(PartitionId partition) {
        return sources.apply(partition) != null;
    }

    /** A clock that was polled for another watch can lack writes from before this one. */
    private ClockPoller.@Nullable Source source(PartitionId partition) {
        ClockPoller.Source polled = sources.apply(partition);
        return polled != null && polled.isAfter(beganNanos) ? polled : null;
    }

    /** Follows exactly these partitions. New ones begin at the given position, or now if there is none. */
    void follow(Set<PartitionId> partitions, Function<PartitionId, Optional<FeedPosition>> start) {
        followed.keySet().retainAll(partitions);
        for (PartitionId partition : partitions) {
            followed.computeIfAbsent(partition, first -> {
                Followed fresh = new Followed();
                fresh.position = start.apply(partition).orElse(null);
                return fresh;
            });
        }
    }

    void forget(Set<PartitionId> partitions) {
        partitions.forEach(followed::remove);
    }

    Set<PartitionId> partitions() {
        return followed.keySet();
    }

    /** The positions of the partitions whose source has more, with that source; those that waited longest first. */
    List<Behind> behind() {
        List<Behind> behind = new ArrayList<>();
        followed.forEach((partition, each) -> {
            ClockPoller.Source source = source(partition);
            if (source == null || source.isLike(each.exhausted)) {
                return;
            }
            DotSet clock = source.clock();
            if (each.position == null) {
                each.goal = isStates ? clock : clock.base();
                each.position = FeedPosition.after(each.goal, 0);
            }
            each.goal = each.goal == null ? clock : each.goal;
            each.isCaughtUp |= each.wasAsked && has(each.position, each.goal);
            if (each.wasAsked && has(each.position, clock)) {
                each.exhausted = source;
                each.awaited = null;
                each.isCaughtUp = true;
            } else {
                behind.add(new Behind(partition, each.position, source));
            }
        });
        return behind;
    }

    private boolean has(FeedPosition position, DotSet clock) {
        return isStates ? position.hasAllOf(clock) : position.hasEventsOf(clock);
    }

    /** A partition with changes to fetch. */
    record Behind(PartitionId partition, FeedPosition position, ClockPoller.Source source) {}

    /** The partitions whose further events wait for events that their source lacks. */
    Set<PartitionId> stalled() {
        return Maps.filterValues(followed, each -> each.awaited != null).keySet();
    }

    /** A page is being delivered. */
    void advance(Behind asked, FeedPage page, boolean hasMajority, long wallMillis) {
        Followed each = Objects.requireNonNull(followed.get(page.partition()));
        FeedPosition before = asked.position;
        FeedPosition after = page.position();
        DotSet clock = asked.source.clock();
        boolean isWhole = has(after, clock);
        // Only another clock can bring the events that a gap or the causal order waits for.
        boolean waits = !isStates
                && !isWhole
                && after.seen().equals(before.seen())
                && after.shown().equals(before.shown());
        each.exhausted = waits ? asked.source : null;
        if (waits) {
            each.awaited = clock;
        } else if (each.awaited != null && has(after, each.awaited)) {
            each.awaited = null;
        }
        long currentMillis = !isStates ? after.currentMillis() : isWhole ? wallMillis : before.currentMillis();
        // A replica that is cut off does not know how far the history goes.
        each.position = after.currentAt(hasMajority || page.isResync() ? currentMillis : before.currentMillis());
        each.wasAsked = true;
        each.isCaughtUp |= each.goal != null && has(after, each.goal);
        followed.putLast(page.partition(), each);
    }

    /** Notes that there are no more changes at this time, where that is so and a majority can be reached. */
    void currentAt(long wallMillis, Predicate<PartitionId> isAvailable) {
        followed.forEach((partition, each) -> {
            ClockPoller.Source source = source(partition);
            if (source != null
                    && each.position != null
                    && has(each.position, source.clock())
                    && (each.position.currentMillis() == 0 || isAvailable.test(partition))) {
                each.position = each.position.currentAt(wallMillis);
            }
        });
    }

    /** Has every partition asked for once more. */
    void askAgain() {
        followed.values().forEach(each -> {
            each.wasAsked = false;
            each.exhausted = null;
        });
    }

    boolean isCaughtUp() {
        return followed.values().stream().allMatch(each -> each.isCaughtUp);
    }

    /** Empty while some partition has none yet. */
    Optional<SortedMap<PartitionId, FeedPosition>> positions() {
        SortedMap<PartitionId, FeedPosition> positions = new TreeMap<>();
        followed.forEach((partition, each) -> {
            if (each.position != null) {
                positions.put(partition, each.position);
            }
        });
        return positions.size() == followed.size() ? Optional.of(positions) : Optional.empty();
    }
}
