package io.dotkv.bus;

import io.dotkv.proto.bus.v1.EventClasses;
import java.util.Comparator;

/**
 * The classes of keyspace notifications: a last-write register that the links carry. It lasts as long as one node of
 * the cluster runs. Until a client sets it, each node has that of its own options. Any thread.
 */
final class EventSetting {

    private static final Comparator<EventClasses> OLDEST_FIRST =
            Comparator.comparingLong(EventClasses::getStamp).thenComparing(EventClasses::getLetters);

    private volatile EventClasses value;

    EventSetting(String letters) {
        value = EventClasses.newBuilder().setLetters(letters).build();
    }

    EventClasses value() {
        return value;
    }

    synchronized void set(String letters, long wallMillis) {
        value = EventClasses.newBuilder()
                .setLetters(letters)
                .setStamp(Math.max(wallMillis, value.getStamp() + 1))
                .build();
    }

    /** Whether it was news. */
    synchronized boolean merge(EventClasses other) {
        boolean isNews = other.getStamp() > 0 && OLDEST_FIRST.compare(other, value) > 0;
        value = isNews ? other : value;
        return isNews;
    }
}
