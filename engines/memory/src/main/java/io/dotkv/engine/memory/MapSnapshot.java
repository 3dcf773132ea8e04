package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reader's stay in an epoch. Each read and each cursor enters the epoch once more, so that closing the snapshot frees
 * nothing under them. Any thread.
 */
final class MapSnapshot implements Engine.Snapshot {
    private final Structure map;
    private final int stripe = Epoch.stripe();
    private final Epoch epoch;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    MapSnapshot(Structure map) {
        this.map = map;
        this.epoch = map.epochs.enter(stripe);
    }

    /** What a read throws in place of the failed access to memory that was given back. */
    static EngineException closed(IllegalStateException access) {
        return new EngineException("the engine is closed", access);
    }

    /** The value of a key in an epoch that the caller has entered. */
    static byte @Nullable [] get(Structure map, Epoch epoch, byte[] key) {
        try {
            long record = map.index.record(key, epoch);
            return record == Pages.NONE ? null : map.records.value(record);
        } catch (IllegalStateException access) {
            throw closed(access);
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        enterAgain();
        try {
            return get(map, epoch, key);
        } finally {
            epoch.leave(stripe);
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        enterAgain();
        return new MapCursor(new RangeReader(map, epoch, from, to));
    }

    long bytesWithin(byte[] from, byte[] to) {
        try {
            return new RangeReader(map, epoch, from, to).estimateBytes();
        } catch (IllegalStateException access) {
            throw closed(access);
        }
    }

    private void enterAgain() {
        epoch.enter(stripe);
        if (isClosed.get()) {
            epoch.leave(stripe);
            throw new EngineException("the snapshot is closed");
        }
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            epoch.leave(stripe);
        }
    }

    private final class MapCursor implements Cursor {
        private final RangeReader reader;
        private RangeReader.@Nullable Found current;
        private boolean isOpen = true;

        MapCursor(RangeReader reader) {
            this.reader = reader;
        }

        @Override
        public boolean next() {
            current = read(reader::next);
            return current != null;
        }

        @Override
        public boolean seek(byte[] key) {
            current = read(() -> reader.seek(key));
            return current != null;
        }

        @Override
        public boolean seekBefore(byte[] key) {
            current = read(() -> reader.seekBefore(key));
            return current != null;
        }

        @Override
        public byte[] key() {
            return current().key();
        }

        @Override
        public byte[] value() {
            long record = current().record();
            return read(() -> map.records.value(record));
        }

        private RangeReader.Found current() {
            if (current == null) {
                throw new IllegalStateException("the cursor is not at a key");
            }
            return current;
        }

        private <T extends @Nullable Object> T read(Supplier<T> read) {
            if (!isOpen) {
                throw new EngineException("the cursor is closed");
            }
            try {
                return read.get();
            } catch (IllegalStateException access) {
                throw closed(access);
            }
        }

        @Override
        public void close() {
            if (isOpen) {
                isOpen = false;
                epoch.leave(stripe);
            }
        }
    }
}
