package io.dotkv.redis.blocking;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Requester;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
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
            alike = new HashMap<>();
            for (Waiter each : waiters) {
                if (each.plainRead() != null && !each.hasReply()) {
                    alike.computeIfAbsent(readOf(each).readsOf(key), _ -> new ArrayList<>())
                            .add(each);
                }
            }
        }
        List<Waiter> others = Objects.requireNonNullElse(alike.remove(done.readsOf(key)), List.of());
        Iterator<List<Waiter>> rest = Lists.partition(others, READERS_AT_ONCE).iterator();
        return Requester.repeat(() -> rest.hasNext()
                ? serveSome(first, rest.next()).thenApply(_ -> true)
                : CompletableFuture.completedFuture(false));
    }

    private static CompletionStage<?> serveSome(Waiter first, List<Waiter> readers) {
        StreamRead done = readOf(first);
        Set<Command> looks = new LinkedHashSet<>();
        for (Waiter each : readers) {
            if (readOf(each).hasSeveralReads() && looks.size() < MOST_LOOKS) {
                readOf(each).looksBeside(done).limit(MOST_LOOKS - looks.size()).forEach(looks::add);
            }
        }
        return first.findEmpty(List.copyOf(looks)).thenCompose(empty -> answerAll(first, readers, empty));
    }

    /** The readers of only this stream all get the same reply. */
    private static CompletionStage<?> answerAll(Waiter first, List<Waiter> readers, Set<Command> empty) {
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(readers.size());
        Runnable onEnd = () -> {
            if (left.decrementAndGet() == 0) {
                served.complete(true);
            }
        };
        Reply common = null;
        for (Waiter each : readers) {
            StreamRead read = readOf(each);
            Reply reply = common != null && !read.hasSeveralReads() ? common : read.replyFrom(readOf(first), empty);
            common = read.hasSeveralReads() ? common : reply;
            if (reply == null || each.isStrict() != first.isStrict()) {
                onEnd.run();
            } else {
                each.answerWith(reply, onEnd);
            }
        }
        return served;
    }

    private static StreamRead readOf(Waiter waiter) {
        return Objects.requireNonNull(waiter.plainRead());
    }
}
