package io.dotkv.storage.hold;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latches that programs hold on the keys of a replica, and the tasks that wait for them. Latches are only in
 * memory. A latch ends when its holder releases it, or has not renewed it for {@value Requests.Execute#LATCH_MILLIS}
 * ms.
 *
 * <p>Any thread.
 */
public final class Latches {

    private static final int LEAST_LIMIT = 16_384;
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(Requests.Execute.LATCH_MILLIS);

    private static final class Latch {

        final long holder;
        final List<Runnable> programs = new ArrayList<>(0);
        final List<Runnable> commands = new ArrayList<>(0);
        final List<Runnable> farWrites = new ArrayList<>(0);
        final long takenNanos;
        long untilNanos;
        boolean isUsed;
        boolean isWritten;
        Bytes note = Bytes.EMPTY;

        Latch(long holder, long takenNanos) {
            this.holder = holder;
            this.takenNanos = takenNanos;
            this.untilNanos = takenNanos + LEASE_NANOS;
        }

        List<Runnable> wake() {
            List<Runnable> woken = farWrites.isEmpty() && commands.isEmpty() && programs.isEmpty()
                    ? List.of()
                    : Stream.of(farWrites, commands, programs)
                            .flatMap(List::stream)
                            .toList();
            farWrites.clear();
            commands.clear();
            programs.clear();
            return woken;
        }
    }

    private final LinkedHashMap<Key, Latch> held = new LinkedHashMap<>();
    private boolean isClosed;

    /** When a latch was last found expired, if that has ever happened. */
    private long expiredNanos;

    private boolean hasAnyExpired;
    private volatile boolean isAnyHeld;
    private volatile long taken;
    private volatile long limit = LEAST_LIMIT;
    private final AtomicInteger waiters = new AtomicInteger();

    /** Sets the replica's share of the latches of its storage. */
    public void share(long latches) {
        limit = Math.max(LEAST_LIMIT, latches);
    }

    public synchronized int size() {
        return held.size();
    }

    /** How many latches were acquired so far. */
    long taken() {
        return taken;
    }

    /** Takes no lock while the replica has no latches. */
    public boolean isHeld(Key key) {
        if (!isAnyHeld) {
            return false;
        }
        synchronized (this) {
            return held.containsKey(key);
        }
    }

    /** Acquires or renews the latch of a key. Returns false if another holder has it. */
    public synchronized boolean take(Key key, long holder, long nowNanos) {
        Latch latch = held.get(key);
        if (latch == null) {
            if (isClosed) {
                throw new NotServedException(Refusal.Reason.NOT_A_REPLICA, "the partition has moved away");
            } else if (held.size() >= limit) {
                throw new NotServedException(Refusal.Reason.OVERLOADED, "transactions hold too many keys");
            }
            latch = new Latch(holder, nowNanos);
            held.put(key, latch);
            isAnyHeld = true;
            taken = taken + 1;
        } else if (latch.holder != holder) {
            return false;
        }
        noteIfExpired(latch, nowNanos);
        latch.untilNanos = nowNanos + LEASE_NANOS;
        return true;
    }

    /** For how long the present holder has had the latch of a key; 0 if there is none. */
    public synchronized long heldNanos(Key key, long nowNanos) {
        Latch latch = held.get(key);
        return latch == null ? 0 : nowNanos - latch.takenNanos;
    }

    /** Notes that the holder of a key has run a command on it. */
    public synchronized void used(Key key) {
        Latch latch = held.get(key);
        if (latch != null) {
            latch.isUsed = true;
        }
    }

    public boolean isAnyHeldBy(long holder) {
        if (!isAnyHeld) {
            return false;
        }
        synchronized (this) {
            return held.sequencedValues().stream().anyMatch(latch -> latch.holder == holder);
        }
    }

    /** Tells the holder of each latch, and for how many nanoseconds it has had it. */
    public synchronized void forEachHolder(long nowNanos, BiConsumer<Long, Long> action) {
        held.sequencedValues().forEach(latch -> action.accept(latch.holder, nowNanos - latch.takenNanos));
    }

    public boolean isAnyHeld() {
        return isAnyHeld;
    }

    /**
     * What a write from another region has to wait for; null unless the key is latched and its holder has
     * {@linkplain #used run a command} on it. The write waits so that the holder does not overwrite a change that it
     * has not read. Before its first command, the holder has read nothing. Such a write is woken before all commands.
     */
    @Nullable
    Blocker ifUsed(Key key) {
        if (!isAnyHeld) {
            return null;
        }
        synchronized (this) {
            Latch latch = held.get(key);
            return latch == null || !latch.isUsed ? null : task -> enqueue(key, task, each -> each.farWrites);
        }
    }

    /**
     * Renews the holder's latch of a key, and stores a note on it. If another holder has the key, returns that holder's
     * note instead; otherwise the result is empty.
     *
     * <p>This class does not interpret notes. Waiting programs use them to detect a deadlock: each passes numbers from
     * the latches that it waits for on to its own latches, so a number that returns to its sender shows a cycle.
     */
    public synchronized Bytes renew(Key key, long holder, Bytes note, long nowNanos) {
        Latch latch = held.get(key);
        if (latch == null || latch.holder != holder) {
            return latch == null ? Bytes.EMPTY : latch.note;
        }
        noteIfExpired(latch, nowNanos);
        latch.untilNanos = nowNanos + LEASE_NANOS;
        latch.note = note;
        return Bytes.EMPTY;
    }

    /** Notes that the holder of the key has written it. */
    public synchronized void written(Key key) {
        Latch latch = held.get(key);
        if (latch != null) {
            latch.isWritten = true;
        }
    }

    /** Whether the present holder of the key has written it. */
    public synchronized boolean isWritten(Key key) {
        Latch latch = held.get(key);
        return latch != null && latch.isWritten;
    }

    /** Whether a task waits for a latch, or was woken and has not {@linkplain Blocker#resumed resumed}. */
    public boolean hasWaiters() {
        return waiters.get() > 0;
    }

    /**
     * What requests wait for on a latched key. They are woken at the next {@link #endDue} at the latest.
     *
     * @param holder 0 for a command of no program. It is woken before the programs, each of which would latch the key
     */
    public Blocker blocker(Key key, long holder) {
        return new Blocker() {
            @Override
            public void await(Runnable task) {
                waiters.incrementAndGet();
                enqueue(key, task, latch -> holder == 0 ? latch.commands : latch.programs);
            }

            @Override
            public void resumed() {
                waiters.decrementAndGet();
            }
        };
    }

    /** Runs the task at once if the latch has gone since the caller has seen it. */
    private void enqueue(Key key, Runnable task, Function<Latch, List<Runnable>> queue) {
        synchronized (this) {
            Latch latch = held.get(key);
            if (latch != null) {
                queue.apply(latch).add(task);
                return;
            }
        }
        task.run();
    }

    public void release(Key key, long holder) {
        List<Runnable> woken = List.of();
        synchronized (this) {
            Latch latch = held.get(key);
            if (latch != null && latch.holder == holder) {
                held.remove(key);
                isAnyHeld = !held.isEmpty();
                woken = latch.wake();
            }
        }
        woken.forEach(Runnable::run);
    }

    /**
     * Ends the latches whose time has passed, and wakes all waiting tasks, so that each sees its own deadline. Returns
     * whether a latch has ended.
     */
    public boolean endDue(long nowNanos) {
        return end(latch -> noteIfExpired(latch, nowNanos));
    }

    /** A latch counts as expired even before it is ended, because the writes of its program may have been undone. */
    private boolean noteIfExpired(Latch latch, long nowNanos) {
        boolean isExpired = nowNanos - latch.untilNanos >= 0;
        if (isExpired && (!hasAnyExpired || nowNanos - expiredNanos > 0)) {
            hasAnyExpired = true;
            expiredNanos = nowNanos;
        }
        return isExpired;
    }

    /** For how long no latch of any holder has expired. */
    public synchronized long unexpiredNanos(long nowNanos) {
        held.sequencedValues().forEach(latch -> noteIfExpired(latch, nowNanos));
        return isClosed ? 0 : hasAnyExpired ? nowNanos - expiredNanos : Long.MAX_VALUE;
    }

    /** Grants no latch from now on, because no timer would end it, and its waiters would never be woken. */
    public void endAll() {
        synchronized (this) {
            isClosed = true;
        }
        end(_ -> true);
    }

    private boolean end(Predicate<Latch> isOver) {
        if (!isAnyHeld) {
            return false;
        }
        List<Runnable> woken = new ArrayList<>();
        boolean hasEnded;
        synchronized (this) {
            for (Latch latch : held.sequencedValues()) {
                woken.addAll(latch.wake());
            }
            hasEnded = held.sequencedValues().removeIf(isOver);
            isAnyHeld = !held.isEmpty();
        }
        woken.forEach(Runnable::run);
        return hasEnded;
    }
}
