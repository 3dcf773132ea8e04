package io.dotkv.replication.feed;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The watches of a node, and which of them a new source wakes. On the scheduler of the watches. */
final class OpenWatches {
    /** A position that so many watches keep together is not counted for each of them. */
    private static final int MANY = 16;

    private final Set<Feed> all = new LinkedHashSet<>();
    private final Map<FeedFilter, WatchIndex<Feed>> byKind = new LinkedHashMap<>();
    private Set<Feed> due = new LinkedHashSet<>();

    void add(Feed feed) {
        all.add(feed);
        byKind.computeIfAbsent(WatchIndex.kindOf(feed.filter()), _ -> new WatchIndex<>())
                .add(feed.filter(), feed);
    }

    void remove(Feed feed) {
        all.remove(feed);
        due.remove(feed);
        byKind.computeIfPresent(WatchIndex.kindOf(feed.filter()), (_, index) -> {
            index.remove(feed.filter(), feed);
            return index.size() == 0 ? null : index;
        });
    }

    Collection<Feed> all() {
        return all;
    }

    List<ChangeSearch> search(Map<PartitionId, ChangeSearch.Step> steps, Scheduler scheduler) {
        List<ChangeSearch> searches = new ArrayList<>();
        if (!steps.isEmpty()) {
            byKind.forEach((kind, index) -> searches.addAll(ChangeSearch.begin(kind, index, steps, scheduler)));
        }
        return searches;
    }

    /** Is called before the source of a partition changes in a way that may concern these watches. */
    void unsync(PartitionId partition, Collection<Feed> concerned) {
        for (Feed feed : concerned) {
            if (feed.progress().unsync(partition, concerned.size() >= MANY)) {
                due.add(feed);
            }
        }
    }

    void wakeAtNextClock(Feed feed) {
        due.add(feed);
    }

    /** Sources have changed. */
    void wakeDue() {
        Set<Feed> woken = due;
        due = new LinkedHashSet<>();
        woken.forEach(Feed::wake);
    }

    void wakeAll() {
        all.forEach(Feed::wake);
    }
}
