package io.dotkv.replication.feed;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.strict.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reads of all watches of a node. A watch needs a turn to read, which bounds the calls and their memory. Equal
 * reads that are asked for together are made once. A read that has begun is never joined, because it can lack a change
 * that the later watch was woken for.
 *
 * <p>On the scheduler of the watches. Results come on any thread.
 */
final class WatchReads {
    static final int TURNS = 512;

    private final Scheduler scheduler;
    private final StrictKeys keys;
    private final Set<Feed> reading = new LinkedHashSet<>();
    private final SequencedSet<Feed> waiting = new LinkedHashSet<>();
    private final Map<WatchEffect.Fetch, List<Consumer<Outcome<List<FeedPage>>>>> fetches = new LinkedHashMap<>();
    private final Map<List<Key>, List<Consumer<Map<Key, Group>>>> settles = new LinkedHashMap<>();

    WatchReads(Scheduler scheduler, StrictKeys keys) {
        this.scheduler = scheduler;
        this.keys = keys;
    }

    boolean mayRead(Feed feed) {
        return reading.size() < TURNS || reading.contains(feed);
    }

    /** Wakes the watch when it has got a turn. */
    void awaitTurn(Feed feed) {
        waiting.add(feed);
    }

    void endTurn(Feed feed) {
        if (reading.remove(feed) && !waiting.isEmpty()) {
            Feed next = waiting.removeFirst();
            reading.add(next);
            scheduler.execute(next::wake);
        }
    }

    void stopWaiting(Feed feed) {
        waiting.remove(feed);
    }

    void fetch(Feed feed, WatchEffect.Fetch fetch, Consumer<Outcome<List<FeedPage>>> taker) {
        reading.add(feed);
        share(
                fetches,
                fetch,
                taker,
                all -> ReplicaClient.onEnd(fetch.replica().storage().call(fetch.request()), all));
    }

    void settle(List<Key> rows, long deadlineNanos, Consumer<Map<Key, Group>> taker) {
        share(settles, rows, taker, all -> {
            var _ = ChosenGroups.read(keys, rows, deadlineNanos).thenAccept(all);
        });
    }

    private <Q, R> void share(
            Map<Q, List<Consumer<R>>> asked, Q request, Consumer<R> taker, Consumer<Consumer<R>> read) {
        List<Consumer<R>> takers = asked.computeIfAbsent(request, _ -> new ArrayList<>());
        takers.add(taker);
        if (takers.size() == 1) {
            scheduler.execute(() -> {
                asked.remove(request);
                read.accept(result -> takers.forEach(each -> each.accept(result)));
            });
        }
    }
}
