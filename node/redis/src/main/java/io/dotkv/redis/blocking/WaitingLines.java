package io.dotkv.redis.blocking;

import com.google.common.collect.Iterators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.dotkv.commands.Command;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of a node, in one line for each key. A round offers the key to the waiters of its line, oldest first,
 * until one finds it empty. The round then skips those who wait for the same, such as the other consumers of a group. A
 * line has one round at a time, and at most one more that is due. Clients in {@code XREAD} have a {@link SharedRead}.
 *
 * <p>All nodes with a line are woken. A waiter leaves one element for each other node whose first client has waited
 * longer, and its line then defers: it has another round whenever such a node tells of a change. That node may be dead,
 * so after {@value #DEFERRAL_MILLIS} ms the line takes what there is.
 *
 * <p>Any thread.
 */
public final class WaitingLines implements Databases.Arrivals {

    private static final long DEFERRAL_MILLIS = 100;
    /** Up to so many lines are polled one by one. */
    private static final int FEW_LINES = 64;

    private final WakeUps wakeUps;
    private final ConcurrentHashMap<Awaited, Line> lines = new ConcurrentHashMap<>();

    private final PopWindows windows = new PopWindows();
    private final LinePolls polls = new LinePolls();
    private int linesWithConsumers;

    private record Awaited(int database, Key key) {}

    public WaitingLines(WakeUps wakeUps) {
        this.wakeUps = wakeUps;
    }

    PopWindows windows() {
        return windows;
    }

    /** Adds a waiter. A first round finds what has come since it has looked. */
    void join(Waiter waiter, int database, List<Key> keys) {
        List<Line> joined = new ArrayList<>();
        synchronized (this) {
            for (Key key : keys) {
                joined.add(lines.computeIfAbsent(new Awaited(database, key), awaited -> new Line(awaited, waiter)));
                joined.getLast().add(waiter);
            }
        }
        joined.forEach(line -> {
            var _ = line.known.whenComplete((_, _) -> line.serve());
        });
    }

    synchronized void leave(Waiter waiter, int database, List<Key> keys) {
        for (Key key : keys) {
            Line line = lines.get(new Awaited(database, key));
            if (line != null) {
                line.remove(waiter);
            }
        }
    }

    /** Begins a round if this waiter is the first of the line, so that a line is polled once however long it is. */
    void poll(Waiter waiter, int database, Key key) {
        Line line;
        synchronized (this) {
            line = lines.get(new Awaited(database, key));
            if (line == null || !line.first().equals(waiter) || line.isPolled) {
                return;
            }
            if (lines.size() > FEW_LINES) {
                line.isPolled = true;
                polls.add(waiter, database, List.copyOf(line.looks.elementSet()), line::polled);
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

    @Override
    public synchronized long awaitedKeys(boolean isOfGroups) {
        return isOfGroups ? linesWithConsumers : lines.size();
    }

    /** A series of rounds that have left elements to other nodes. Guarded by the lock of all lines. */
    private static final class Deferral {

        /** Whether the present round has left any. */
        boolean isNeeded;

        boolean isOver;
    }

    /** Its fields are guarded by the lock of all lines. */
    private final class Line {
        private final Awaited awaited;
        private final WakeUps.Watch watch;
        /** Ends when the other nodes know of the line. */
        private final CompletionStage<Void> known;

        /** Each with its look. */
        private final LinkedHashMap<Waiter, Command> waiters = new LinkedHashMap<>();

        private final Multiset<Command> looks = LinkedHashMultiset.create(1);
        private int consumers;
        private boolean isPolled;
        private boolean isServing;
        private @Nullable CompletableFuture<Void> due;

        /** Null unless its last round has left elements to other nodes. */
        private @Nullable Deferral deferral;

        Line(Awaited awaited, Waiter first) {
            this.awaited = awaited;
            this.watch = wakeUps.watch(awaited.database(), awaited.key(), this::serve, this::othersMoved);
            watch.waitsSince(first.sinceNanos());
            this.known = wakeUps.settled();
        }

        void add(Waiter waiter) {
            if (waiter.isConsumer() && consumers++ == 0) {
                linesWithConsumers++;
            }
            Command look = waiter.look(awaited.key());
            if (waiters.putIfAbsent(waiter, look) == null) {
                looks.add(look);
            }
        }

        Waiter first() {
            return waiters.firstEntry().getKey();
        }

        void polled(boolean isEmpty) {
            synchronized (WaitingLines.this) {
                isPolled = false;
            }
            if (!isEmpty) {
                var _ = serve();
            }
        }

        void remove(Waiter waiter) {
            boolean wasFirst = first().equals(waiter);
            Command look = waiters.remove(waiter);
            if (look == null) {
                return;
            }
            looks.remove(look);
            if (waiter.isConsumer() && --consumers == 0) {
                linesWithConsumers--;
            }
            if (waiters.isEmpty()) {
                lines.remove(awaited);
                watch.close();
            } else if (wasFirst && first().plainRead() == null) {
                // Readers take no turns, so other nodes need not hear of each.
                watch.waitsSince(first().sinceNanos());
            }
        }

        private boolean isTurnOf(Waiter waiter, long elements) {
            synchronized (WaitingLines.this) {
                if (elements > watch.nodesBefore(waiter.sinceNanos()) || (deferral != null && deferral.isOver)) {
                    return true;
                } else if (deferral == null) {
                    Deferral begun = new Deferral();
                    deferral = begun;
                    var _ = waiter.scheduler()
                            .schedule(() -> end(begun), TimeUnit.MILLISECONDS.toNanos(DEFERRAL_MILLIS));
                }
                deferral.isNeeded = true;
                return false;
            }
        }

        private void end(Deferral timed) {
            synchronized (WaitingLines.this) {
                if (!timed.equals(deferral)) {
                    return;
                }
                timed.isOver = true;
            }
            var _ = serve();
        }

        private void othersMoved() {
            synchronized (WaitingLines.this) {
                if (deferral == null) {
                    return;
                }
            }
            var _ = serve();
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
            List<Waiter> all;
            int kinds;
            synchronized (WaitingLines.this) {
                round = due;
                due = null;
                isServing = round != null;
                if (round == null) {
                    return;
                }
                all = new ArrayList<>(waiters.sequencedKeySet());
                kinds = looks.elementSet().size();
            }
            Iterator<Waiter> left =
                    Iterators.filter(all.iterator(), each -> each.plainRead() == null || !each.hasReply());
            SharedRead shared = new SharedRead(awaited.key(), all);
            List<CompletableFuture<?>> caused = new ArrayList<>();
            Set<Command> exhausted = new HashSet<>();
            var _ = Requester.repeat(() -> left.hasNext() && exhausted.size() < kinds
                            ? offer(left.next(), exhausted, caused, shared)
                            : CompletableFuture.completedFuture(false))
                    .whenComplete((_, _) -> {
                        // A caused round may be the next of this line, so that does not wait for it.
                        var _ = CompletableFuture.allOf(caused.toArray(CompletableFuture[]::new))
                                .whenComplete((_, _) -> round.complete(null));
                        endRound();
                        next();
                    });
        }

        private CompletionStage<Boolean> offer(
                Waiter waiter, Set<Command> exhausted, List<CompletableFuture<?>> caused, SharedRead shared) {
            Command look = waiter.look(awaited.key());
            if (exhausted.contains(look)) {
                return CompletableFuture.completedFuture(true);
            }
            return waiter.offer(
                            awaited.key(),
                            elements -> isTurnOf(waiter, elements),
                            stage -> caused.add(stage.toCompletableFuture()))
                    .thenCompose(isLeft -> {
                        if (!isLeft) {
                            exhausted.add(look);
                        }
                        return shared.after(waiter).thenApply(_ -> true);
                    });
        }

        private void endRound() {
            synchronized (WaitingLines.this) {
                if (deferral != null && deferral.isNeeded) {
                    deferral.isNeeded = false;
                } else {
                    deferral = null;
                }
            }
        }
    }
}
