package io.dotkv.redis.blocking;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Requester;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the clients that wait in {@code XREAD} for the same entries of a stream, from the read of the first of them.
 * Their further streams are looked at together, after that read. A client reads by itself if one of those has entries,
 * if its reply is large, or if anything fails. So each error is the client's own.
 *
 * <p>It belongs to one round of a line, so the read begins after the commands of all that it answers. One thread at a
 * time.
 */
final class SharedRead {
    private static final int READERS_AT_ONCE = 256;
    private static final int MOST_LOOKS = 4_096;

    private final Key key;
    private final List<Waiter> waiters;
    private @Nullable Map<List<Command>, List<Waiter>> alike;

    SharedRead(Key key, List<Waiter> waiters) {
        this.key = key;
        this.waiters = waiters;
    }

    /** Is called when the round has offered the key to a waiter that had no reply. */
    CompletionStage<Void> after(Waiter first) {
        StreamRead done = first.plainRead();
        if (done == null || !first.wasServedBy(key) || !done.hasResults()) {
            return CompletableFuture.completedFuture(null);
        }
        if (alike == null) {
            alike = waiters.stream()
                    .filter(each -> each.plainRead() != null && !each.hasReply())
                    .collect(Collectors.groupingBy(
                            each -> readOf(each).readsOf(key), HashMap::new, Collectors.toList()));
        }
        List<Waiter> others = Objects.requireNonNullElse(alike.remove(done.readsOf(key)), List.of());
        Iterator<List<Waiter>> rest = Lists.partition(others, READERS_AT_ONCE).iterator();
        return Requester.repeat(() -> rest.hasNext()
                ? serveSome(first, rest.next()).thenApply(_ -> true)
                : CompletableFuture.completedFuture(false));
    }

    private static CompletionStage<?> serveSome(Waiter first, List<Waiter> readers) {
        StreamRead done = readOf(first);
        List<Command> looks = readers.stream()
                .flatMap(each -> readOf(each).looksBeside(done))
                .distinct()
                .limit(MOST_LOOKS)
                .toList();
        return first.findEmpty(looks)
                .thenCompose(empty -> CompletableFuture.allOf(readers.stream()
                        .filter(each -> each.isStrict() == first.isStrict())
                        .map(each -> each.answerFrom(done, empty))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private static StreamRead readOf(Waiter waiter) {
        return Objects.requireNonNull(waiter.plainRead());
    }
}
