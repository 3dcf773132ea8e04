package io.dotkv.redis.bus;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The listeners on this node. Any thread; messages are delivered without a lock. */
final class LocalListeners {

    private final TopicTable<Listeners> table = new TopicTable<>();
    private final ByteBudget room;

    /** Those of one topic. */
    private static final class Listeners {

        final Set<Entry> all = ConcurrentHashMap.newKeySet(1);
        volatile int counted;
    }

    /** One subscription. It is counted, then it may only receive for a while, and then it is gone. */
    static final class Entry {

        final Topic topic;
        private final BusListener listener;
        private final Listeners among;
        private boolean isCounted = true;

        private Entry(Topic topic, BusListener listener, Listeners among) {
            this.topic = topic;
            this.listener = listener;
            this.among = among;
        }
    }

    LocalListeners(ByteBudget room) {
        this.room = room;
    }

    /** Null if there is no room. */
    synchronized @Nullable Entry add(Topic topic, BusListener listener) {
        if (!room.tryTake(2 * topic.weightBytes())) {
            return null;
        }
        Listeners among = table.of(topic.space()).computeIfAbsent(topic, _ -> new Listeners());
        Entry entry = new Entry(topic, listener, among);
        among.all.add(entry);
        among.counted = among.counted + 1;
        return entry;
    }

    /** Whether it was counted until now. */
    synchronized boolean withdraw(Entry entry) {
        boolean wasCounted = entry.isCounted;
        entry.isCounted = false;
        entry.among.counted = entry.among.counted - (wasCounted ? 1 : 0);
        return wasCounted;
    }

    /** Removes one that is withdrawn. */
    synchronized void remove(Entry entry) {
        if (entry.among.all.remove(entry)) {
            room.release(2 * entry.topic.weightBytes());
            if (entry.among.all.isEmpty()) {
                table.of(entry.topic.space()).remove(entry.topic);
            }
        }
    }

    int count(Topic topic) {
        Listeners among = table.of(topic.space()).get(topic);
        return among == null ? 0 : among.counted;
    }

    Stream<Topic> topics() {
        return table.topics().filter(topic -> count(topic) > 0);
    }

    /** Returns to how many. */
    int deliver(Topic topic, Bytes payload) {
        int receivers = 0;
        for (Listeners among : table.matching(topic)) {
            for (Entry entry : among.all) {
                entry.listener.received(topic.name(), payload);
                receivers++;
            }
        }
        return receivers;
    }
}
