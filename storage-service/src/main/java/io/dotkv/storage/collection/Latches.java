package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The keys of a replica that transactions hold, and the commands that wait for them. They are only in memory. A latch
 * ends when its holder releases it, or has not touched it for {@value Requests.Execute#LATCH_MILLIS} ms.
 *
 * <p>Writes of other regions wait too, once the holder has used the key. Otherwise a transaction that reads a counter
 * and then resets it would take away increments that it has not read.
 *
 * <p>Any thread.
 */
public final class Latches {

    /** What {@link #take} returns for a key that another holder has. */
    public static final long TAKEN = -1;

    private static final int MAX_LATCHES = 16_384;
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(Requests.Execute.LATCH_MILLIS);

    private static final class Latch {

        final long holder;
        final List<Runnable> waiting = new ArrayList<>(0);
        final List<Runnable> farWrites = new ArrayList<>(0);
        final long takenNanos;
        long untilNanos;
        boolean isUsed;
        boolean isWritten;
        Bytes note = Bytes.EMPTY;

        Latch(long holder, long takenNanos) {
            this.holder = holder;
            this.takenNanos = takenNanos;
        }

        List<Runnable> wake() {
            List<Runnable> woken = farWrites.isEmpty() && waiting.isEmpty()
                    ? List.of()
                    : Stream.concat(farWrites.stream(), waiting.stream()).toList();
            farWrites.clear();
            waiting.clear();
            return woken;
        }
    }

    private final LinkedHashMap<Key, Latch> held = new LinkedHashMap<>();
    private volatile boolean isAnyHeld;
    private volatile long taken;
    private final AtomicInteger waiters = new AtomicInteger();

    /** How many latches were taken so far. */
    public long taken() {
        return taken;
    }

    /** Whether a key is held by another than this holder, which is 0 outside of transactions. */
    public boolean blocks(Key key, long holder) {
        if (!isAnyHeld) {
            return false;
        }
        synchronized (this) {
            Latch latch = held.get(key);
            return latch != null && latch.holder != holder;
        }
    }

    /** Whether a transaction holds the key. It may still read values that have expired since it began. */
    public boolean isHeld(Key key) {
        return blocks(key, 0);
    }

    /** Takes or renews the latch of a key. Returns for how many nanoseconds it has been held, or {@link #TAKEN}. */
    public synchronized long take(Key key, long holder, long nowNanos) {
        Latch latch = held.get(key);
        if (latch == null) {
            if (held.size() >= MAX_LATCHES) {
                throw new NotServedException(Refusal.Reason.OVERLOADED, "transactions hold too many keys");
            }
            latch = new Latch(holder, nowNanos);
            held.put(key, latch);
            isAnyHeld = true;
            taken = taken + 1;
        } else if (latch.holder != holder) {
            return TAKEN;
        }
        latch.untilNanos = nowNanos + LEASE_NANOS;
        return nowNanos - latch.takenNanos;
    }

    /** The holder of the key has run a command on it. */
    public synchronized void used(Key key) {
        Latch latch = held.get(key);
        if (latch != null) {
            latch.isUsed = true;
        }
    }

    /** Whether this holder has any key. */
    public boolean isAnyHeldBy(long holder) {
        if (!isAnyHeld) {
            return false;
        }
        synchronized (this) {
            return held.sequencedValues().stream().anyMatch(latch -> latch.holder == holder);
        }
    }

    /** Whether any key is held. */
    public boolean isAnyHeld() {
        return isAnyHeld;
    }

    /**
     * Lets a write of another region wait, if the holder of its key has used that. The write is woken before all
     * commands, and at the next {@link #endDue} at the latest. Returns whether it waits.
     */
    public synchronized boolean holdBack(Key key, Runnable farWrite) {
        Latch latch = held.get(key);
        return latch != null && latch.isUsed && latch.farWrites.add(farWrite);
    }

    /** Renews the holder's latch of a key, and leaves a note on it. If another holder has the key, returns its note. */
    public synchronized Bytes renew(Key key, long holder, Bytes note, long nowNanos) {
        Latch latch = held.get(key);
        if (latch == null || latch.holder != holder) {
            return latch == null ? Bytes.EMPTY : latch.note;
        }
        latch.untilNanos = nowNanos + LEASE_NANOS;
        latch.note = note;
        return Bytes.EMPTY;
    }

    /** The holder of the key has written it. */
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

    /** Whether a task waits for a latch, or was woken and has not {@linkplain #resumed resumed}. */
    public boolean hasWaiters() {
        return waiters.get() > 0;
    }

    /** A task that has waited has its turn, or has ended without one. */
    public void resumed() {
        waiters.decrementAndGet();
    }

    /** Runs a task when the key may be free, and at the next {@link #endDue} at the latest. */
    public void await(Key key, Runnable task) {
        waiters.incrementAndGet();
        synchronized (this) {
            Latch latch = held.get(key);
            if (latch != null) {
                latch.waiting.add(task);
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

    /** Ends the latches whose time has passed, and wakes all that wait, so that they see their own deadlines. */
    public void endDue(long nowNanos) {
        end(latch -> nowNanos - latch.untilNanos >= 0);
    }

    public void endAll() {
        end(_ -> true);
    }

    private void end(Predicate<Latch> isOver) {
        if (!isAnyHeld) {
            return;
        }
        List<Runnable> woken = new ArrayList<>();
        synchronized (this) {
            for (Latch latch : held.sequencedValues()) {
                woken.addAll(latch.wake());
            }
            held.sequencedValues().removeIf(isOver);
            isAnyHeld = !held.isEmpty();
        }
        woken.forEach(Runnable::run);
    }
}
