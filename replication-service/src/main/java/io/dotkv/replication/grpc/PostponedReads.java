package io.dotkv.replication.grpc;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.wire.ReadGuesses;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one pipeline that have found no room. They run again one at a time, each with a reservation in the
 * memory for replies, so that pipelines and single calls take turns. None runs while the client leaves answers unread.
 * Any thread.
 */
final class PostponedReads {

    /** A read that waits. It ends its turn with {@link #add} or {@link #remove}. */
    interface Postponed {
        void runAgain();

        /** Its deadline is near. */
        void giveUp();
    }

    private final Scheduler timers;
    private final BooleanSupplier hasReadAll;
    private final MemoryAccount.Reservation reservation;

    /** Each read with the timer that gives it up. */
    private final LinkedHashMap<Postponed, Scheduler.Cancellable> line = new LinkedHashMap<>();

    /** What the next turn reserves, once the client has read its answers. */
    private final AtomicLong wantedBytes = new AtomicLong();

    private ReadGuesses guesses = new ReadGuesses();
    private @Nullable Postponed running;
    private boolean awaitsTurn;

    PostponedReads(MemoryAccount replies, Scheduler timers, BooleanSupplier hasReadAll) {
        this.timers = timers;
        this.hasReadAll = hasReadAll;
        this.reservation = replies.new Reservation();
    }

    /** False if the time until its deadline is too short. */
    synchronized boolean add(Postponed read, long leftNanos) {
        if (leftNanos <= ReadGuesses.LEAST_LEFT_NANOS) {
            return false;
        }
        line.put(read, timers.schedule(() -> expire(read), leftNanos - ReadGuesses.LEAST_LEFT_NANOS));
        if (read.equals(running) || (running == null && !awaitsTurn)) {
            pause();
        }
        return true;
    }

    /** The read has been answered or cancelled. */
    synchronized void remove(Postponed read) {
        leaveLine(read);
        if (read.equals(running)) {
            running = null;
            awaitsTurn = true;
            guesses = new ReadGuesses();
            long bytes = guesses.nextBytes();
            timers.execute(() -> reserve(bytes));
        }
    }

    private void expire(Postponed read) {
        if (leaveLine(read)) {
            read.giveUp();
        }
    }

    private synchronized boolean leaveLine(Postponed read) {
        Scheduler.Cancellable timer = line.remove(read);
        if (timer != null) {
            timer.cancel();
        }
        return timer != null;
    }

    private synchronized void pause() {
        running = null;
        awaitsTurn = true;
        long bytes = guesses.nextBytes();
        timers.execute(reservation::release);
        var _ = timers.schedule(() -> reserve(bytes), guesses.pauseNanos());
    }

    private void reserve(long bytes) {
        reservation.release();
        if (hasWaiting()) {
            wantedBytes.set(ClientMemory.COPIES_OF_MESSAGE * bytes);
            proceedIfRead();
        }
    }

    /** Call it whenever the client may have read all its answers. */
    void proceedIfRead() {
        long bytes = wantedBytes.get() > 0 && hasReadAll.getAsBoolean() ? wantedBytes.getAndSet(0) : 0;
        if (bytes > 0) {
            var _ = reservation.growTo(bytes).thenRunAsync(this::runFirst, timers::execute);
        }
    }

    private synchronized boolean hasWaiting() {
        awaitsTurn = !line.isEmpty();
        return awaitsTurn;
    }

    private void runFirst() {
        Postponed first = takeFirst();
        if (first == null) {
            reservation.release();
        } else {
            first.runAgain();
        }
    }

    private synchronized @Nullable Postponed takeFirst() {
        awaitsTurn = false;
        Map.Entry<Postponed, Scheduler.Cancellable> first = line.pollFirstEntry();
        if (first != null) {
            first.getValue().cancel();
            running = first.getKey();
        }
        return running;
    }
}
