package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Feature;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The formats of the other replicas of a partition. The assignment tells the lowest format that the members have
 * announced. Nodes of the formats 2 and 4 announce none, and a bit in their pulls tells them apart. That bit is kept in
 * the engine, so that a peer which is down stays known after a restart.
 *
 * <p>{@link #isChanged} and {@link #addTo} on the shard's thread.
 */
public final class PeerFormats {
    private final Set<Integer> nodes = new TreeSet<>();

    /** Those that have pulled without the bit. A storage can be older than the cluster layer that announces it. */
    private final Set<Integer> oldest = new TreeSet<>();

    private int announced = Feature.UNKNOWN_FORMAT;
    private volatile boolean isChanged;
    private Runnable onChange = () -> {};

    /** What the engine has. */
    public PeerFormats(View view, EngineKeys keys) {
        byte[] found = view.get(keys.renewing());
        ByteBuffer numbers = ByteBuffer.wrap(found == null ? new byte[0] : found);
        while (numbers.remaining() >= Integer.BYTES) {
            nodes.add(numbers.getInt());
        }
    }

    /** Sets who is told when there is something to write. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** A peer has said this of itself. Nodes that are no peers any more are forgotten. */
    public synchronized void reported(int node, boolean joinsRenewals, Collection<Integer> peers) {
        isChanged |= joinsRenewals ? nodes.add(node) : nodes.remove(node);
        isChanged |= nodes.retainAll(peers);
        if (joinsRenewals) {
            oldest.remove(node);
        } else {
            oldest.add(node);
        }
        oldest.retainAll(peers);
        if (isChanged) {
            onChange.run();
        }
    }

    public synchronized void announced(int format) {
        announced = format;
    }

    /** The format that all of these peers are known to have. */
    public synchronized int lowestOf(Collection<Integer> peers) {
        if (!Collections.disjoint(oldest, peers)) {
            return Feature.OLDEST_FORMAT;
        }
        return Math.max(announced, nodes.containsAll(peers) ? Feature.UNANNOUNCED_FORMAT : Feature.UNKNOWN_FORMAT);
    }

    public boolean isChanged() {
        return isChanged;
    }

    public void addTo(Engine.Batch batch, EngineKeys keys) {
        if (isChanged) {
            batch.put(keys.renewing(), takeEncoded());
        }
    }

    private synchronized byte[] takeEncoded() {
        ByteBuffer numbers = ByteBuffer.allocate(Integer.BYTES * nodes.size());
        nodes.forEach(numbers::putInt);
        isChanged = false;
        return numbers.array();
    }
}
