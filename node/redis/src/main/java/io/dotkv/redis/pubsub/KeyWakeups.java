package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusListener;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.proto.bus.v1.Space;
import io.dotkv.redis.blocking.WakeUps;
import java.util.concurrent.CompletionStage;

/** Tells other nodes that a key which their clients wait for has got elements. A wake-up may be lost. Any thread. */
public record KeyWakeups(Bus bus) implements WakeUps {

    /** The tasks are never called if the bus has no room. */
    @Override
    public Watch watch(int database, Key key, Runnable woken, Runnable moved) {
        Bus.Listening listening = bus.subscribe(topicOf(database, key), new BusListener() {
            @Override
            public void received(Bytes name, Bytes payload) {
                woken.run();
            }

            @Override
            public void othersChanged() {
                moved.run();
            }
        });
        return listening != null ? new OnBus(listening) : Watch.NONE;
    }

    /** Ends when the other nodes know of the watches so far. What they add afterwards causes a wake-up. */
    @Override
    public CompletionStage<Void> settled() {
        return bus.settled();
    }

    /** Costs a lookup for each node that has ever listened. */
    @Override
    public void wake(int database, Key key) {
        bus.signal(topicOf(database, key));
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

    /** Nodes of format 4 know the number 1 by its own space, so it keeps that space whichever database is strict. */
    private static Topic topicOf(int database, Key key) {
        return database == 1
                ? new Topic(Space.STRICT_KEY, key.bytes())
                : new Topic(Space.ORDINARY_KEY, DatabaseKeys.stored(database, key.bytes()));
    }
}
