package io.dotkv.replication.feed;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.Group;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** A row of strict keys can hold a proposal that is never chosen, so a watch reads each through its proposer. */
final class ChosenGroups {
    private static final int GROUPS_AT_ONCE = 64;

    private ChosenGroups() {}

    /** The state of each of these rows, unless its read fails. */
    static CompletionStage<Map<Key, Group>> read(StrictKeys keys, List<Key> rows, long deadlineNanos) {
        Map<Key, Group> groups = new ConcurrentHashMap<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (List<Key> some : Lists.partition(rows, GROUPS_AT_ONCE)) {
            all = all.thenCompose(before -> CompletableFuture.allOf(some.stream()
                    .map(row -> keys.settle(row, deadlineNanos)
                            .thenAccept(result -> {
                                if (result instanceof Result.Done<Chosen>(Chosen chosen)) {
                                    groups.put(row, chosen.group());
                                }
                            })
                            .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new)));
        }
        return all.thenApply(_ -> groups);
    }
}
