package io.dotkv.replication.feed;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.feed.FeedFilter;
import io.dotkv.storage.feed.FeedPage;
import io.dotkv.storage.feed.FeedPosition;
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

/** The positions of one watch, and which of its partitions have changes. One thread at a time. */
final class FeedProgress {
    private final boolean isStates;
    private final Function<PartitionId, ClockPoller.@Nullable Source> sources;

    /** The partition that was served longest ago comes first. */
    private final LinkedHashMap<PartitionId, Followed> followed = new LinkedHashMap<>();

    private static final class Followed {
        /** Null until a replica has said what "now" is. */
        private @Nullable FeedPosition position;

        private @Nullable DotSet goal;
        private boolean isCaughtUp;

        /** A replica is asked even without changes: it then checks the filter, and holds its log. */
        private boolean wasAsked;

        /** The source when it last had nothing to deliver. */
        private ClockPoller.@Nullable Source exhausted;
    }

    FeedProgress(FeedFilter filter, Function<PartitionId, ClockPoller.@Nullable Source> sources) {
        this.isStates = filter.mode() == FeedFilter.Mode.STATES;
        this.sources = sources;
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

    Set<PartitionId> partitions() {
        return followed.keySet();
    }

    /** The positions of the partitions whose source has more, with that source; those that waited longest first. */
    List<Behind> behind() {
        List<Behind> behind = new ArrayList<>();
        followed.forEach((partition, each) -> {
            ClockPoller.Source source = sources.apply(partition);
            if (source == null || source.equals(each.exhausted)) {
                return;
            }
            DotSet clock = isStates ? source.clock() : source.clock().base();
            FeedPosition position = each.position == null ? FeedPosition.after(clock, 0) : each.position;
            each.position = position;
            each.goal = each.goal == null ? clock : each.goal;
            each.isCaughtUp |= each.wasAsked && position.hasAllOf(each.goal);
            if (each.wasAsked && position.hasAllOf(clock)) {
                each.exhausted = source;
                each.isCaughtUp = true;
            } else {
                behind.add(new Behind(partition, position, source));
            }
        });
        return behind;
    }

    /** A partition with changes to fetch. */
    record Behind(PartitionId partition, FeedPosition position, ClockPoller.Source source) {}

    /** A page is being delivered. */
    void advance(Behind asked, FeedPage page, boolean hasMajority) {
        Followed each = Objects.requireNonNull(followed.get(page.partition()));
        // Causal order can wait for events. Only another clock can bring them.
        boolean waits = !isStates
                && page.position().seen().equals(asked.position.seen())
                && !page.position().hasAllOf(asked.source.clock().base());
        each.exhausted = waits ? asked.source : null;
        // A replica that is cut off does not know how far the history goes.
        each.position = hasMajority || page.isResync()
                ? page.position()
                : page.position().currentAt(asked.position.currentMillis());
        each.wasAsked = true;
        followed.putLast(page.partition(), each);
    }

    /** Notes that the history has nothing more at this time, where that is so and a majority can be reached. */
    void currentAt(long wallMillis, Predicate<PartitionId> isAvailable) {
        followed.forEach((partition, each) -> {
            ClockPoller.Source source = sources.apply(partition);
            if (!isStates
                    && source != null
                    && each.position != null
                    && each.position.hasAllOf(source.clock())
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
