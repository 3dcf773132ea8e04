package io.dotkv.redis.blocking;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of a node, in one line for each key. A round offers the key to the waiters of its line, oldest first,
 * until one finds it empty. A line has one round at a time, and at most one more that is due. Any thread.
 */
final class WaitingLines implements Databases.Arrivals {

    private final WakeUps wakeUps;
    private final ConcurrentHashMap<Awaited, Line> lines = new ConcurrentHashMap<>();

    private record Awaited(int database, Key key) {}

    WaitingLines(WakeUps wakeUps) {
        this.wakeUps = wakeUps;
    }

    /** Adds a waiter. A first round finds what has come since it has looked. */
    void join(Waiter waiter, int database, List<Key> keys) {
        List<Line> joined = new ArrayList<>();
        synchronized (this) {
            for (Key key : keys) {
                joined.add(lines.computeIfAbsent(new Awaited(database, key), Line::new));
                joined.getLast().waiters.add(waiter);
            }
        }
        var _ = wakeUps.settled().whenComplete((_, _) -> joined.forEach(Line::serve));
    }

    synchronized void leave(Waiter waiter, int database, List<Key> keys) {
        for (Key key : keys) {
            Line line = lines.get(new Awaited(database, key));
            if (line != null && line.waiters.remove(waiter) && line.waiters.isEmpty()) {
                lines.remove(line.awaited);
                line.watch.close();
            }
        }
    }

    /** Begins a round if this waiter is the first of the line, so that a line is polled once however long it is. */
    void poll(Waiter waiter, int database, Key key) {
        Line line;
        synchronized (this) {
            line = lines.get(new Awaited(database, key));
            if (line == null || !line.waiters.getFirst().equals(waiter)) {
                return;
            }
        }
        var _ = line.serve();
    }

    /** Other nodes hear of it at once: they may be the only ones that can serve. */
    @Override
    public @Nullable CompletionStage<?> arrived(int database, Bytes name) {
        Key key = new Key(name);
        Line line = lines.get(new Awaited(database, key));
        CompletionStage<?> served = line == null ? null : line.serve();
        wakeUps.wake(database, key);
        return served;
    }

    /** Its fields are guarded by the lock of all lines. */
    private final class Line {
        private final Awaited awaited;
        private final Subscription watch;
        private final LinkedHashSet<Waiter> waiters = new LinkedHashSet<>();
        private boolean isServing;
        private @Nullable CompletableFuture<Void> due;

        Line(Awaited awaited) {
            this.awaited = awaited;
            this.watch = wakeUps.watch(awaited.database(), awaited.key(), this::serve);
        }

        /** Ends after a round that begins after this call, and after the rounds that its moves have caused. */
        CompletionStage<Void> serve() {
            CompletableFuture<Void> round;
            synchronized (WaitingLines.this) {
                round = due = due == null ? new CompletableFuture<>() : due;
                if (isServing) {
                    return round;
                }
                isServing = true;
            }
            next();
            return round;
        }

        private void next() {
            CompletableFuture<Void> round;
            Iterator<Waiter> left;
            synchronized (WaitingLines.this) {
                round = due;
                due = null;
                isServing = round != null;
                if (round == null) {
                    return;
                }
                left = List.copyOf(waiters).iterator();
            }
            List<CompletableFuture<?>> caused = new ArrayList<>();
            var _ = Requester.repeat(() -> left.hasNext()
                            ? left.next().offer(awaited.key(), stage -> caused.add(stage.toCompletableFuture()))
                            : CompletableFuture.completedFuture(false))
                    .whenComplete((_, _) -> {
                        // A caused round may be the next of this line, so that does not wait for it.
                        var _ = CompletableFuture.allOf(caused.toArray(CompletableFuture[]::new))
                                .whenComplete((_, _) -> round.complete(null));
                        next();
                    });
        }
    }
}
