package io.dotkv.redis.tracking;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultiset;
import io.dotkv.bus.Bus;
import io.dotkv.bus.BusListener;
import io.dotkv.bus.Topic;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.HeapPool;
import io.dotkv.storage.api.RowListener.Notice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Records which connections of a node get invalidations for which keys. A <i>tracker</i> stands for one connection that
 * has turned {@code CLIENT TRACKING} on. A <i>name</i> is a key without its database: as in Redis, a change of the key
 * in any database invalidates the name. While the table has trackers, it listens for the changes of all nodes on the
 * bus, the cluster's publish and subscribe. When it is full, it invalidates the keys that it has had longest.
 *
 * <p>Any thread. While the table holds its lock, it only queues messages, and sends none.
 */
public final class TrackingTable implements BusListener {

    private static final long ENTRY_BYTES = 384;
    private static final Reply.Failed NO_ROOM =
            Reply.Failed.notApplied("The node has no room to track more. (OVERLOADED)");

    private final Bus bus;
    private final ByteBudget keyRoom;
    private final ByteBudget prefixRoom;
    private final ByteBudget inboxes;
    private final ByteBudget ownWrites;
    private final Map<Tracker, Interest> trackers = new LinkedHashMap<>();
    private final SetMultimap<Bytes, Tracker> readers =
            MultimapBuilder.linkedHashKeys().linkedHashSetValues(1).build();
    private final SetMultimap<Bytes, Tracker> byPrefix =
            MultimapBuilder.linkedHashKeys().linkedHashSetValues(1).build();
    private final Multiset<Integer> prefixLengths = TreeMultiset.create();
    private Bus.@Nullable Listening listening;
    private long maxKeys = 1_000_000;

    private record Interest(Set<Bytes> keys, List<Bytes> prefixes) {}

    /** @param items the number of pairs of a key and a connection that has read the key */
    public record Size(int clients, int keys, int items, int prefixes) {}

    /**
     * @param bytes the memory of the table. Five eighths are for keys, and one eighth is for prefixes. One eighth is
     *     for invalidations that wait to be sent ({@link #inboxes}). One eighth is for the writes of connections with
     *     {@code NOLOOP}, which get no invalidations for their own writes ({@link #ownWrites})
     */
    public TrackingTable(Bus bus, HeapPool heap, long bytes) {
        this.bus = bus;
        this.keyRoom = heap.budget(bytes / 8 * 5);
        this.prefixRoom = heap.budget(bytes / 8);
        this.inboxes = heap.budget(bytes / 8);
        this.ownWrites = heap.budget(bytes / 8);
    }

    ByteBudget inboxes() {
        return inboxes;
    }

    ByteBudget ownWrites() {
        return ownWrites;
    }

    /** Whether all live members send their changes here. */
    CompletionStage<Boolean> isServed() {
        return bus.acknowledged();
    }

    /** Adds a tracker, or further prefixes for a tracker. On a {@link CommandException}, nothing changes. */
    synchronized void join(Tracker tracker, List<Bytes> prefixes) {
        List<Bytes> added = prefixes.stream()
                .filter(prefix -> !byPrefix.containsEntry(prefix, tracker))
                .toList();
        long bytes = added.stream().mapToLong(TrackingTable::weightOf).sum();
        CommandException.unless(prefixRoom.heldBytes() + bytes <= prefixRoom.maxBytes(), NO_ROOM);
        listening = listening != null ? listening : bus.subscribe(Topic.INVALIDATIONS, this);
        CommandException.unless(listening != null, NO_ROOM);
        prefixRoom.add(bytes);
        trackers.computeIfAbsent(tracker, _ -> new Interest(new LinkedHashSet<>(), new ArrayList<>()))
                .prefixes
                .addAll(added);
        for (Bytes prefix : added) {
            byPrefix.put(prefix, tracker);
            prefixLengths.add(prefix.length());
        }
    }

    synchronized void leave(Tracker tracker) {
        forgetAll(tracker);
        Interest interest = trackers.remove(tracker);
        for (Bytes prefix : interest == null ? List.<Bytes>of() : interest.prefixes) {
            byPrefix.remove(prefix, tracker);
            prefixLengths.remove(prefix.length());
            prefixRoom.release(weightOf(prefix));
        }
        if (trackers.isEmpty() && listening != null) {
            listening.close();
            listening = null;
        }
    }

    /** Tracks a key for a connection. Call this before the key is read, so that no change after the read is missed. */
    synchronized void remember(Tracker tracker, Bytes name) {
        Interest interest = trackers.get(tracker);
        if (interest != null && interest.keys.add(name)) {
            readers.put(name, tracker);
            keyRoom.add(weightOf(name));
            makeRoom();
        }
    }

    synchronized boolean has(Tracker tracker, Bytes name) {
        return readers.containsEntry(name, tracker);
    }

    synchronized void forget(Tracker tracker, Bytes name) {
        if (readers.remove(name, tracker)) {
            Objects.requireNonNull(trackers.get(tracker)).keys.remove(name);
            keyRoom.release(weightOf(name));
        }
    }

    synchronized void forgetAll(Tracker tracker) {
        Interest interest = trackers.get(tracker);
        if (interest != null) {
            List.copyOf(interest.keys).forEach(name -> forget(tracker, name));
        }
    }

    private void makeRoom() {
        while (keyRoom.isExceeded() || (maxKeys > 0 && readers.keySet().size() > maxKeys)) {
            Bytes oldest = readers.keySet().iterator().next();
            for (Tracker tracker : List.copyOf(readers.get(oldest))) {
                forget(tracker, oldest);
                tracker.offer(new Tracker.Stale(oldest, null, null));
            }
        }
    }

    private static long weightOf(Bytes name) {
        return ENTRY_BYTES + name.length();
    }

    @Override
    public void received(Bytes topic, Bytes message) {
        List<Notice> notices = Invalidations.decode(message);
        if (notices.isEmpty()) {
            lost();
        }
        notices.forEach(this::route);
    }

    private synchronized void route(Notice notice) {
        if (notice.key().isEmpty()) {
            trackers.keySet().forEach(tracker -> tracker.offer(Tracker.Stale.EVERYTHING));
            return;
        }
        Bytes name = notice.isStrict() ? notice.key() : DatabaseKeys.nameOf(notice.key());
        readers.get(name).forEach(tracker -> tracker.offer(new Tracker.Stale(name, notice, null)));
        for (int length : prefixLengths.elementSet()) {
            if (length > name.length()) {
                break;
            }
            Bytes prefix = Bytes.wrap(Arrays.copyOf(name.array(), length));
            byPrefix.get(prefix).forEach(tracker -> tracker.offer(new Tracker.Stale(name, notice, prefix)));
        }
    }

    /** Tells the clients of this node to drop all their cached keys. */
    public void invalidateAll() {
        route(Notice.ANY_KEY);
    }

    @Override
    public synchronized void lost() {
        trackers.keySet().forEach(Tracker::lost);
    }

    public synchronized Size size() {
        return new Size(
                trackers.size(),
                readers.keySet().size(),
                readers.size(),
                byPrefix.keySet().size());
    }

    /** The most keys that are tracked; 0 if only the memory limits them. */
    public synchronized long maxKeys() {
        return maxKeys;
    }

    public synchronized void setMaxKeys(long count) {
        maxKeys = count;
        makeRoom();
    }
}
