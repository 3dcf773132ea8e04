package io.dotkv.replication.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out which watches the new clocks of one replica concern. It reads the changes as a watch of a shorter prefix
 * would, the <i>cover</i>, and looks their keys up. Nothing that it reads is delivered. A partition that it cannot read
 * up to the new clock concerns all watches under the cover, and each of them then learns the reason from its own read.
 *
 * <p>On the scheduler of the watches.
 */
final class ChangeSearch {
    /** Up to so many watches read by themselves, which takes no more reads than a search. */
    private static final int FEW_WATCHES = WatchIndex.MOST_COVERS;
    /** Bounds how long a large backlog keeps the new clocks from all watches. */
    private static final int MOST_READS = 64;

    private final WatchIndex<Feed> index;
    private final FeedFilter cover;
    private final Map<PartitionId, Step> steps;
    private final boolean isStates;
    private final SortedMap<PartitionId, FeedPosition> unread = new TreeMap<>();
    private final Map<PartitionId, Matches> matches = new TreeMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Two sources of a partition at one replica, of which the second only has further events. */
    record Step(ClockPoller.Source from, ClockPoller.Source to) {}

    private record Matches(Set<Bytes> keys, Set<Bytes> prefixes) {}

    /** A page without its rows, which must not wait for the scheduler uncounted. */
    private record Changed(PartitionId partition, boolean isResync, List<Bytes> keys, FeedPosition position) {}

    private ChangeSearch(WatchIndex<Feed> index, FeedFilter cover, Map<PartitionId, Step> steps) {
        this.index = index;
        this.cover = cover;
        this.steps = steps;
        this.isStates = cover.mode() == FeedFilter.Mode.STATES;
    }

    /** Begins the searches that together cover an index. */
    static List<ChangeSearch> begin(
            FeedFilter kind, WatchIndex<Feed> index, Map<PartitionId, Step> steps, Scheduler scheduler) {
        boolean areFew = index.size() <= FEW_WATCHES;
        List<ChangeSearch> searches = new ArrayList<>();
        for (Bytes prefix : areFew ? List.of(Bytes.EMPTY) : index.covers()) {
            ChangeSearch search =
                    new ChangeSearch(index, new FeedFilter(kind.mode(), prefix, false, kind.hasElements()), steps);
            steps.forEach(search::include);
            search.read(scheduler, areFew ? 0 : MOST_READS);
            searches.add(search);
        }
        return searches;
    }

    CompletableFuture<?> ended() {
        return ended;
    }

    /** After the end: the watches under the cover that may have changes in a partition. */
    List<Feed> concerned(PartitionId partition) {
        Matches found = matches.get(partition);
        return found == null || unread.containsKey(partition)
                ? index.under(cover.prefix())
                : index.of(found.keys, found.prefixes);
    }

    private void include(PartitionId partition, Step step) {
        FeedPosition from = step.from.position(isStates);
        // With the time 0, the replica would not tell that records of the history may have expired.
        unread.put(partition, from.currentAt(Math.max(1, from.currentMillis())));
        matches.put(partition, new Matches(new LinkedHashSet<>(), new LinkedHashSet<>()));
    }

    private void read(Scheduler scheduler, int readsLeft) {
        if (unread.isEmpty() || readsLeft == 0) {
            ended.complete(true);
            return;
        }
        ReplicaClient replica = targetOf(unread.firstKey()).replica();
        ReplicaClient.onEnd(replica.storage().call(new Requests.Changes(cover, new TreeMap<>(unread))), outcome -> {
            List<Changed> pages = outcome instanceof Outcome.Done<List<FeedPage>>(List<FeedPage> read)
                    ? read.stream().map(this::withoutRows).toList()
                    : List.of();
            scheduler.execute(() -> {
                pages.forEach(this::take);
                read(scheduler, pages.isEmpty() ? 0 : readsLeft - 1);
            });
        });
    }

    private Changed withoutRows(FeedPage page) {
        List<Bytes> keys = new ArrayList<>();
        for (KeyChange change : page.changes()) {
            ElementRows rows = cover.hasElements() ? ElementRows.of(change.key()) : null;
            keys.add((rows == null ? change.key() : rows.owner()).bytes());
        }
        return new Changed(page.partition(), page.isResync(), keys, page.position());
    }

    private void take(Changed page) {
        FeedPosition from = Objects.requireNonNull(unread.remove(page.partition));
        Matches found = Objects.requireNonNull(matches.get(page.partition));
        page.keys.forEach(key -> index.match(key, found.keys, found.prefixes));
        ClockPoller.Source to = targetOf(page.partition);
        boolean isWhole = page.position.hasAllOf(to.position(isStates).seen()) && page.position.hasEventsOf(to.clock());
        if (page.isResync || (!isWhole && from.seen().containsAll(page.position.seen()))) {
            matches.remove(page.partition);
        } else if (!isWhole) {
            unread.put(page.partition, page.position);
        }
    }

    private ClockPoller.Source targetOf(PartitionId partition) {
        return Objects.requireNonNull(steps.get(partition)).to;
    }
}
