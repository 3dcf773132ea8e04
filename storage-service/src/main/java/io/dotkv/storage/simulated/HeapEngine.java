package io.dotkv.storage.simulated;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An engine that keeps all data on the heap until the process ends. For tests and the simulator.
 *
 * <p>A tree guarded by this object's monitor. Cursors and snapshots share the tree, and a write copies it while one of
 * them is open.
 */
public final class HeapEngine implements Engine {
    public static final String NAME = "memory";

    private NavigableMap<byte[], byte[]> tree = new TreeMap<>(Arrays::compareUnsigned);
    private int readers;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        return tree.get(key);
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        return get(key);
    }

    @Override
    public synchronized Cursor scan(byte[] from, byte[] to) {
        return new TreeCursor(tree, from, to, new Shared(tree)::close);
    }

    @Override
    public synchronized void write(Batch batch, boolean sync) {
        if (readers > 0) {
            tree = new TreeMap<>(tree);
            readers = 0;
        }
        batch.applyTo(new TreeChanges(tree));
    }

    @Override
    public void sync() {}

    @Override
    public synchronized Snapshot snapshot() {
        return new Shared(tree);
    }

    /** A tree that is not changed until this is closed. */
    @SuppressWarnings("ReferenceEquality")
    private final class Shared implements Snapshot {
        private final NavigableMap<byte[], byte[]> frozen;
        private boolean isClosed;

        Shared(NavigableMap<byte[], byte[]> frozen) {
            this.frozen = frozen;
            synchronized (HeapEngine.this) {
                readers += frozen == tree ? 1 : 0;
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return frozen.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return new TreeCursor(frozen, from, to, new Shared(frozen)::close);
        }

        @Override
        public void close() {
            synchronized (HeapEngine.this) {
                readers -= !isClosed && frozen == tree ? 1 : 0;
                isClosed = true;
            }
        }
    }

    @Override
    public boolean isStalled() {
        return false;
    }

    @Override
    public long diskBytes() {
        return 0;
    }

    @Override
    public synchronized long bytesWithin(byte[] from, byte[] to) {
        return tree.subMap(from, to).entrySet().stream()
                .mapToLong(entry -> entry.getKey().length + entry.getValue().length)
                .sum();
    }

    @Override
    public void close() {}

    /** Changes a tree. */
    private record TreeChanges(NavigableMap<byte[], byte[]> tree) implements Changes {
        @Override
        public void put(byte[] key, byte[] value) {
            tree.put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            tree.remove(key);
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            tree.subMap(from, true, to, false).clear();
        }
    }

    private static final class TreeCursor implements Cursor {
        private final NavigableMap<byte[], byte[]> range;
        private final byte[] to;
        private final Runnable onClose;
        private Iterator<Map.Entry<byte[], byte[]>> rest;
        private Map.@Nullable Entry<byte[], byte[]> current;

        TreeCursor(NavigableMap<byte[], byte[]> tree, byte[] from, byte[] to, Runnable onClose) {
            this.onClose = onClose;
            boolean empty = Arrays.compareUnsigned(from, to) >= 0;
            this.range = empty ? Collections.emptyNavigableMap() : tree.subMap(from, true, to, false);
            this.to = to;
            this.rest = range.entrySet().iterator();
        }

        @Override
        public boolean next() {
            current = rest.hasNext() ? rest.next() : null;
            return current != null;
        }

        @Override
        public boolean seek(byte[] key) {
            boolean beyond = range.isEmpty() || Arrays.compareUnsigned(key, to) >= 0;
            rest = beyond
                    ? Collections.emptyIterator()
                    : range.tailMap(key, true).entrySet().iterator();
            return next();
        }

        @Override
        public boolean seekBefore(byte[] key) {
            byte[] lower = range.isEmpty() ? null : range.lowerKey(key);
            return seek(lower == null ? to : lower);
        }

        @Override
        public byte[] key() {
            return entry().getKey();
        }

        @Override
        public byte[] value() {
            return entry().getValue();
        }

        private Map.Entry<byte[], byte[]> entry() {
            Map.Entry<byte[], byte[]> entry = current;
            if (entry == null) {
                throw new IllegalStateException("the cursor is not at a key");
            }
            return entry;
        }

        @Override
        public void close() {
            onClose.run();
        }
    }
}
