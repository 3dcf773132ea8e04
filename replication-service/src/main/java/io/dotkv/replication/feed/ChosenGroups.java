package io.dotkv.replication.feed;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.strict.Group;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A row of strict keys can hold a proposal that is never chosen, so a watch reads each through its proposer. */
final class ChosenGroups {
    private static final int GROUPS_AT_ONCE = 64;

    private ChosenGroups() {}

    /** Puts the state of each row of these pages into a concurrent map, unless its read fails. */
    static CompletableFuture<Void> read(
            StrictKeys keys, List<FeedPage> pages, Map<Key, Group> into, long deadlineNanos) {
        List<Key> rows = pages.stream()
                .flatMap(page -> page.changes().stream())
                .map(KeyChange::key)
                .toList();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (List<Key> some : Lists.partition(rows, GROUPS_AT_ONCE)) {
            all = all.thenCompose(before -> CompletableFuture.allOf(some.stream()
                    .map(row -> keys.settle(row, deadlineNanos)
                            .thenAccept(result -> {
                                if (result instanceof Result.Done<Chosen>(Chosen chosen)) {
                                    into.put(row, chosen.group());
                                }
                            })
                            .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new)));
        }
        return all;
    }
}
