package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The {@linkplain PopRow rows of pending pops} of a replica by their queues, so that a delete finds them without a
 * search of the engine. It leaves out those that outlive their queue.
 *
 * <p>A row is listed from its staging until the engine has its removal. So a reader finds each element of a queue in
 * the engine or through this index.
 *
 * <p>On the shard, except for {@link #queues}.
 */
public final class PopIndex {
    private final TreeMap<Key, Set<Key>> byQueue = new TreeMap<>();
    private final Set<PopRow> ending = new LinkedHashSet<>();

    void load(Engine engine, PartitionStore store) {
        try (Cursor stored = store.rows(engine, Bytes.EMPTY, PopRow.PREFIX)) {
            while (stored.next()) {
                changed(EngineKeys.keyOf(stored.key()), true);
            }
        } catch (DamagedDataException e) {
            // The engine has noted it, and is rebuilt at the next start.
        }
    }

    void changed(Key row, boolean isPresent) {
        PopRow pop = PopRow.of(row);
        if (pop == null || pop.outlivesQueue()) {
            return;
        }
        if (isPresent) {
            ending.remove(pop);
            add(pop.owner(), row);
        } else {
            ending.add(pop);
        }
    }

    /** The engine has the batch. */
    void written() {
        if (!ending.isEmpty()) {
            ending.forEach(this::remove);
            ending.clear();
        }
    }

    private synchronized void add(Key queue, Key row) {
        byQueue.computeIfAbsent(queue, _ -> new TreeSet<>()).add(row);
    }

    private synchronized void remove(PopRow pop) {
        Set<Key> rows = byQueue.get(pop.owner());
        if (rows != null && rows.remove(pop.key()) && rows.isEmpty()) {
            byQueue.remove(pop.owner());
        }
    }

    /** Some of these rows may be removed or expired already. */
    public Set<Key> rowsOf(Key queue) {
        return byQueue.getOrDefault(queue, Collections.emptySortedSet());
    }

    /** The keys that have such rows. */
    public synchronized List<Key> queues() {
        return List.copyOf(byQueue.navigableKeySet());
    }
}
