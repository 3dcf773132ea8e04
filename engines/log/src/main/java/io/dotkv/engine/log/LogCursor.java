package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Cursor;
import org.jspecify.annotations.Nullable;

/** A cursor over the index. A value is read when it is asked for, so damage shows in {@link #value} only. */
final class LogCursor implements Cursor {
    private final Cursor index;
    private final PinnedSegments segments;
    private byte @Nullable [] value;
    private boolean isClosed;

    LogCursor(Cursor index, PinnedSegments segments) {
        this.index = index;
        this.segments = segments;
    }

    @Override
    public boolean next() {
        value = null;
        return index.next();
    }

    @Override
    public boolean seek(byte[] key) {
        value = null;
        return index.seek(key);
    }

    @Override
    public boolean seekBefore(byte[] key) {
        value = null;
        return index.seekBefore(key);
    }

    @Override
    public byte[] key() {
        return index.key();
    }

    @Override
    public byte[] value() {
        if (value == null) {
            value = segments.value(index.value());
        }
        return value;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            index.close();
            segments.release();
        }
    }
}
