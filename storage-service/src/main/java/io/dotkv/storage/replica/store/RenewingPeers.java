package io.dotkv.storage.replica.store;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * The other nodes of a partition whose replicas are known to join renewals. Any other may be of format 2. It would keep
 * the old expiry, remove the value then, and spread that like a delete. The record is in the engine, so that a peer
 * which is down stays known after a restart.
 *
 * <p>{@link #isChanged} and {@link #addTo} on the shard's thread.
 */
public final class RenewingPeers {
    private final Set<Integer> nodes = new TreeSet<>();
    private volatile boolean isChanged;

    /** What the engine has. */
    public RenewingPeers(View view, EngineKeys keys) {
        byte[] found = view.get(keys.renewing());
        ByteBuffer numbers = ByteBuffer.wrap(found == null ? new byte[0] : found);
        while (numbers.remaining() >= Integer.BYTES) {
            nodes.add(numbers.getInt());
        }
    }

    /** A peer has said this of itself. Nodes that are no peers any more are forgotten. */
    public synchronized void reported(int node, boolean joinsRenewals, Collection<Integer> peers) {
        isChanged |= joinsRenewals ? nodes.add(node) : nodes.remove(node);
        isChanged |= nodes.retainAll(peers);
    }

    public synchronized boolean include(Collection<Integer> peers) {
        return nodes.containsAll(peers);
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
