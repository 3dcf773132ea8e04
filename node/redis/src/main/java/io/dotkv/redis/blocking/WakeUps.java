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
        public Subscription watch(int database, Key key, Runnable woken) {
            return () -> {};
        }

        @Override
        public CompletionStage<Void> settled() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void wake(int database, Key key) {}
    };

    /** @param woken is called on any thread, and must not block */
    Subscription watch(int database, Key key, Runnable woken);

    /** Ends when the other nodes know of the watches so far. */
    CompletionStage<Void> settled();

    /** Follows each addition to a list or sorted set, so it is cheap while nobody watches. */
    void wake(int database, Key key);
}
