package io.dotkv.redis.blocking;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells other nodes that a key which they wait for has got elements. A wake-up may be lost. Any thread. */
public interface WakeUps {

    /** For a node that is alone. */
    WakeUps NONE = new WakeUps() {
        @Override
        public Watch watch(int database, Key key, Runnable woken, Runnable moved) {
            return Watch.NONE;
        }

        @Override
        public CompletionStage<Void> settled() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void wake(int database, Key key) {}
    };

    /** The interest of this node in a key. Times are those of its monotonic clock. */
    interface Watch extends Subscription {

        /** One that no other node knows of. */
        Watch NONE = new Watch() {
            @Override
            public void waitsSince(long sinceNanos) {}

            @Override
            public int nodesBefore(long sinceNanos) {
                return 0;
            }

            @Override
            public void close() {}
        };

        /** Tells the other nodes since when the first client here waits. */
        void waitsSince(long sinceNanos);

        /** How many other nodes have a client that has waited longer, as far as they have told. */
        int nodesBefore(long sinceNanos);
    }

    /**
     * Both tasks are called on any thread, and must not block.
     *
     * @param woken is called when the key has got elements
     * @param moved is called when another node has told who waits there
     */
    Watch watch(int database, Key key, Runnable woken, Runnable moved);

    /** Ends when the other nodes know of the watches so far. */
    CompletionStage<Void> settled();

    /** Follows each addition to a list, sorted set or stream, so it is cheap while nobody watches. */
    void wake(int database, Key key);
}
