package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Collects items for other members, so that several share a message. The items for one member keep their order.
 *
 * <p>Any thread.
 */
final class LinkBatches<T> {

    private static final long MAX_BYTES = 256 << 10;

    private final Scheduler scheduler;
    private final long collectNanos;
    private final BiConsumer<NodeId, List<T>> sender;
    private final Map<NodeId, Batch<T>> collected = new TreeMap<>();

    private static final class Batch<T> {
        private final List<T> items = new ArrayList<>();
        private long sizeBytes;
    }

    /**
     * @param collectNanos how long an item waits at most
     * @param sender is called under the lock, and must not block
     */
    LinkBatches(Scheduler scheduler, long collectNanos, BiConsumer<NodeId, List<T>> sender) {
        this.scheduler = scheduler;
        this.collectNanos = collectNanos;
        this.sender = sender;
    }

    /** @param isUrgent whether the item goes at once, behind those that are waiting */
    synchronized void add(NodeId member, T item, long sizeBytes, boolean isUrgent) {
        Batch<T> batch = collected.computeIfAbsent(member, _ -> new Batch<>());
        batch.items.add(item);
        batch.sizeBytes += sizeBytes;
        if (isUrgent || batch.sizeBytes >= MAX_BYTES) {
            send(member, batch);
        } else if (batch.items.size() == 1) {
            scheduler.schedule(() -> send(member, batch), collectNanos);
        }
    }

    private synchronized void send(NodeId member, Batch<T> batch) {
        if (collected.remove(member, batch)) {
            sender.accept(member, batch.items);
        }
    }
}
