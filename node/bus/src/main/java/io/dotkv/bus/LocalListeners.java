package io.dotkv.bus;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.Space;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The listeners on this node. Any thread; messages are delivered without a lock. */
final class LocalListeners {

    private final TopicTable<Listeners> table = new TopicTable<>();
    private final AtomicIntegerArray topicsBySpace = new AtomicIntegerArray(Space.values().length);
    private final ByteBudget room;
    private final Demand demand;

    /** Those of one topic. */
    private static final class Listeners {

        final Set<Entry> all = ConcurrentHashMap.newKeySet(1);
        final AtomicBoolean isWaitUntold = new AtomicBoolean();
        volatile int counted;
        volatile OptionalLong sinceNanos = OptionalLong.empty();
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

    LocalListeners(ByteBudget room, Demand demand) {
        this.demand = demand;
        this.room = room;
    }

    /** Null if there is no room. */
    synchronized @Nullable Entry add(Topic topic, BusListener listener) {
        if (!room.tryTake(2 * topic.weightBytes())) {
            return null;
        }
        Listeners among = table.of(topic.space()).computeIfAbsent(topic, _ -> new Listeners());
        if (among.all.isEmpty()) {
            topicsBySpace.incrementAndGet(topic.space().getNumber());
        }
        Entry entry = new Entry(topic, listener, among);
        among.all.add(entry);
        demand.change(topic.space(), 1);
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
            demand.change(entry.topic.space(), -1);
            room.release(2 * entry.topic.weightBytes());
            if (entry.among.all.isEmpty()) {
                table.of(entry.topic.space()).remove(entry.topic);
                topicsBySpace.decrementAndGet(entry.topic.space().getNumber());
            }
        }
    }

    int topicsIn(Space space) {
        return topicsBySpace.get(space.getNumber());
    }

    int count(Topic topic) {
        Listeners among = table.of(topic.space()).get(topic);
        return among == null ? 0 : among.counted;
    }

    /** Notes since when the first client waits for the topic of an entry. Gives whether no client was noted before. */
    boolean waitsSince(Entry entry, long sinceNanos) {
        boolean isFirst = entry.among.sinceNanos.isEmpty();
        entry.among.sinceNanos = OptionalLong.of(sinceNanos);
        entry.among.isWaitUntold.set(true);
        return isFirst;
    }

    /** Whether another client has become the first to wait for a topic since the last call. */
    boolean takeUntoldWait(Topic topic) {
        Listeners among = table.of(topic.space()).get(topic);
        return among != null && among.isWaitUntold.getAndSet(false);
    }

    /** For how long the first client has waited; 0 if that was not noted. */
    long waitedMicros(Topic topic, long nowNanos) {
        Listeners among = table.of(topic.space()).get(topic);
        OptionalLong since = among == null ? OptionalLong.empty() : among.sinceNanos;
        return since.isEmpty() ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMicros(nowNanos - since.getAsLong()));
    }

    /** Tells the listeners of a key. Those of a channel can be many, and do not care. */
    void othersChanged(Topic topic) {
        Listeners among = topic.isKey() ? table.of(topic.space()).get(topic) : null;
        if (among != null) {
            among.all.forEach(entry -> entry.listener.othersChanged());
        }
    }

    /** See {@link BusListener#changedAfar}. */
    void changedAfar(Topic key) {
        table.matching(key).forEach(among -> among.all.forEach(entry -> entry.listener.changedAfar()));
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

    int receivers(Topic topic) {
        int receivers = 0;
        for (Listeners among : table.matching(topic)) {
            receivers += among.all.size();
        }
        return receivers;
    }

    /** See {@link BusListener#lost}. */
    void lost() {
        table.matching(Topic.INVALIDATIONS).forEach(among -> among.all.forEach(entry -> entry.listener.lost()));
    }
}
