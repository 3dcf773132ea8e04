package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A snapshot of the index, and the segments that it points into. Any thread. */
final class LogSnapshot implements Engine.Snapshot {
    private final Engine.Snapshot index;
    private final PinnedSegments segments;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    LogSnapshot(Engine.Snapshot index, PinnedSegments segments) {
        this.index = index;
        this.segments = segments;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] indexed = index.get(key);
        return indexed == null ? null : segments.value(indexed);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return segments.owner().pin(segments.list(), _ -> new LogCursor(index.scan(from, to), segments));
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            index.close();
            segments.release();
        }
    }
}
