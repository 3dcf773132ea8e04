package io.dotkv.redis.pubsub;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages for one connection, on their way to its thread. A connection that lets many wait while the memory for
 * all is used up is closed: to drop some would leave a gap that its client cannot see.
 *
 * <p>{@link #add} on any thread, the rest on the session's scheduler.
 */
final class Inbox {

    /** So much may always wait, and one message more. */
    private static final long SMALL_BYTES = 64 << 10;

    private final Session session;
    private final ByteBudget room;
    private final Consumer<Delivery> receiver;
    private List<Delivery> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean hasOverflowed;
    private int holds;

    /** A message for one subscription. */
    record Delivery(Flavor flavor, Bytes subscribed, Bytes channel, Bytes payload) {}

    Inbox(Session session, ByteBudget room, Consumer<Delivery> receiver) {
        this.session = session;
        this.room = room;
        this.receiver = receiver;
    }

    synchronized void add(Delivery delivery) {
        if (hasOverflowed) {
            return;
        }
        if (waitingBytes > SMALL_BYTES && room.isExceeded()) {
            hasOverflowed = true;
            var _ = take();
            session.scheduler().execute(() -> {
                session.connection().close();
                session.close();
            });
            return;
        }
        if (waiting.isEmpty()) {
            session.scheduler().execute(this::deliverUnlessHeld);
        }
        long bytes = 64L + delivery.channel.length() + delivery.payload.length();
        waiting.add(delivery);
        waitingBytes += bytes;
        room.add(bytes);
    }

    private synchronized List<Delivery> take() {
        List<Delivery> taken = waiting;
        waiting = new ArrayList<>();
        room.release(waitingBytes);
        waitingBytes = 0;
        return taken;
    }

    /** Keeps messages back until {@link #release}, so that a reply can go first. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
        deliverUnlessHeld();
    }

    private void deliverUnlessHeld() {
        if (holds == 0 || session.isClosed()) {
            deliver();
        }
    }

    /** Passes on what waits. */
    void deliver() {
        List<Delivery> taken = take();
        if (!taken.isEmpty()) {
            taken.forEach(receiver);
            session.connection().flush();
        }
    }
}
