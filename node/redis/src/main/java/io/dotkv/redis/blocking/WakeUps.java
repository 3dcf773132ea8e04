package io.dotkv.redis.blocking;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Subscription;

/** Tells other nodes that a key which they wait for has got elements. A message may be lost. Any thread. */
public interface WakeUps {

    /** For a node that is alone. */
    WakeUps NONE = new WakeUps() {
        @Override
        public Subscription listen(int database, Bytes key, Runnable woken) {
            return () -> {};
        }

        @Override
        public void announce(int database, Bytes key) {}
    };

    /** @param woken is called on any thread */
    Subscription listen(int database, Bytes key, Runnable woken);

    /** Follows each addition to a list or sorted set, so it is cheap while nobody listens. */
    void announce(int database, Bytes key);
}
