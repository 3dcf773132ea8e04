package io.dotkv.redis.session;

import io.dotkv.kernel.ByteBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages for one connection, on their way to its thread. A connection that lets many wait while the memory for
 * all is used up is closed: to drop some would leave a gap that its client cannot see.
 *
 * <p>{@link #add} on any thread, the rest on the session's scheduler.
 */
public final class Inbox<T> {

    /** So much may always wait, and one message more. */
    private static final long SMALL_BYTES = 64 << 10;

    private final Session session;
    private final ByteBudget room;
    private final Consumer<List<T>> receiver;
    private List<T> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean hasOverflowed;
    private int holds;

    public Inbox(Session session, ByteBudget room, Consumer<List<T>> receiver) {
        this.session = session;
        this.room = room;
        this.receiver = receiver;
    }

    public synchronized void add(T delivery, long sizeBytes) {
        if (hasOverflowed) {
            return;
        }
        if (waitingBytes > SMALL_BYTES && room.isExceeded()) {
            hasOverflowed = true;
            var _ = take();
            session.scheduler().execute(session::disconnect);
            return;
        }
        if (waiting.isEmpty()) {
            session.scheduler().execute(this::deliverUnlessHeld);
        }
        long bytes = 64L + sizeBytes;
        waiting.add(delivery);
        waitingBytes += bytes;
        room.add(bytes);
    }

    private synchronized List<T> take() {
        List<T> taken = waiting;
        waiting = new ArrayList<>();
        room.release(waitingBytes);
        waitingBytes = 0;
        return taken;
    }

    /** Keeps messages back until {@link #release}, so that a reply can go first. */
    public void hold() {
        holds++;
    }

    public void release() {
        holds--;
        deliverUnlessHeld();
    }

    private void deliverUnlessHeld() {
        if (holds == 0 || session.isClosed()) {
            deliver();
        }
    }

    /** Passes on what waits. */
    public void deliver() {
        List<T> taken = take();
        if (!taken.isEmpty()) {
            receiver.accept(taken);
            session.connection().flush();
        }
    }
}
