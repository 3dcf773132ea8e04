package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusListener;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.bus.v1.Space;
import io.dotkv.redis.blocking.WakeUps;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Tells other nodes that a key which their clients wait for has got elements. Wake-ups travel on the <i>bus</i>, which
 * carries published messages between nodes. A wake-up may be lost. Any thread.
 */
public record KeyWakeups(Bus bus, Scheduler scheduler) implements WakeUps {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long LAST_PAUSE_NANOS = 8 * FIRST_PAUSE_NANOS;

    /**
     * Calls {@code woken} when the key has got elements, and {@code moved} when another node has reported since when
     * its clients wait for the key, which can change whose client has waited longest. If the bus has no room for
     * another subscription, neither is ever called.
     */
    @Override
    public Watch watch(int database, Key key, Runnable woken, Runnable moved) {
        Bus.Listening listening = bus.subscribe(topicOf(database, key), new KeyListener(scheduler, woken, moved));
        return listening != null ? new OnBus(listening) : Watch.NONE;
    }

    /** Completes when the other nodes of the region know of all watches so far, and so send wake-ups for them. */
    @Override
    public CompletionStage<Void> settled() {
        return bus.settled();
    }

    /**
     * This follows each addition of elements, so it must be cheap. If nobody watches the key, it costs one lookup for
     * each node that is connected to this node's bus.
     */
    @Override
    public void wake(int database, Key key) {
        bus.signal(topicOf(database, key));
    }

    /**
     * Listens to the wake-ups for one key. A wake-up from another region can arrive before the new elements, so it is
     * repeated after growing pauses. If a client in that region has popped the elements, the first pause also gives
     * that pop time to arrive.
     */
    private static final class KeyListener implements BusListener {

        private final Scheduler scheduler;
        private final Runnable woken;
        private final Runnable moved;
        private Scheduler.Cancellable timer = () -> {};

        /** The present pause before a repetition; 0 if no timer runs. */
        private long pauseNanos;

        KeyListener(Scheduler scheduler, Runnable woken, Runnable moved) {
            this.scheduler = scheduler;
            this.woken = woken;
            this.moved = moved;
        }

        @Override
        public void received(Bytes name, Bytes payload) {
            woken.run();
        }

        @Override
        public void othersChanged() {
            moved.run();
        }

        @Override
        public synchronized void changedAfar() {
            if (pauseNanos != FIRST_PAUSE_NANOS) {
                wakeAfter(FIRST_PAUSE_NANOS);
            }
        }

        private synchronized void wakeAfter(long nanos) {
            timer.cancel();
            pauseNanos = nanos <= LAST_PAUSE_NANOS ? nanos : 0;
            if (pauseNanos > 0) {
                timer = scheduler.schedule(this::wake, nanos);
            }
        }

        private void wake() {
            synchronized (this) {
                wakeAfter(2 * pauseNanos);
            }
            woken.run();
        }
    }

    private record OnBus(Bus.Listening listening) implements Watch {
        @Override
        public void waitsSince(long sinceNanos) {
            listening.waitsSince(sinceNanos);
        }

        @Override
        public int nodesBefore(long sinceNanos) {
            return listening.nodesBefore(sinceNanos);
        }

        @Override
        public void close() {
            listening.close();
        }
    }

    /**
     * The topic of a key's wake-ups. Despite its name, the space {@code STRICT_KEY} stands for database 1 in messages
     * between nodes, even if another database is the strict one.
     */
    private static Topic topicOf(int database, Key key) {
        return database == 1
                ? new Topic(Space.STRICT_KEY, key.bytes())
                : new Topic(Space.ORDINARY_KEY, DatabaseKeys.stored(database, key.bytes()));
    }
}
