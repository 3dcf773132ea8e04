package io.dotkv.engine.journal.events;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A snapshot of the engine behind, and the version of the event files that its manifest names. Any thread. */
final class EventSnapshot implements Engine.Snapshot {
    private final Engine.Snapshot behind;
    private final EventVersion version;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Takes over both. */
    EventSnapshot(Engine.Snapshot behind, EventVersion version) {
        this.behind = behind;
        this.version = version;
    }

    /** Whether the engine behind alone has what the range holds. */
    static boolean isBehind(byte[] from, byte[] to) {
        return !EventKind.isAnyWithin(from, to) && !EventManifest.isWithin(from, to);
    }

    /** Over a range whose keys are all of one kind. Releases the version when it is closed. */
    static Cursor scan(EventVersion held, EventKind kind, byte[] from, byte[] to) {
        return new UnionCursor(List.of(new EventCursor(held.of(kind), from, to)), held::release);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        EventKind kind = EventKind.of(key);
        if (kind == null) {
            return EventManifest.isKey(key) ? null : behind.get(key);
        }
        retain();
        try {
            return version.of(kind).get(key, true);
        } finally {
            version.release();
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return isBehind(from, to) ? behind.scan(from, to) : scan(from, to, () -> {});
    }

    Cursor scan(byte[] from, byte[] to, Runnable whenClosed) {
        retain();
        List<Cursor> parts = new ArrayList<>();
        try {
            if (EventKind.ofAll(from, to) == null) {
                parts.add(behind.scan(from, to));
            }
        } catch (RuntimeException e) {
            version.release();
            throw e;
        }
        for (EventKind kind : EventKind.values()) {
            if (kind.isWithin(from, to)) {
                parts.add(new EventCursor(version.of(kind), from, to));
            }
        }
        return new UnionCursor(parts, () -> {
            version.release();
            whenClosed.run();
        });
    }

    private void retain() {
        if (!version.tryRetain()) {
            throw new EngineException("the snapshot is closed");
        }
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            behind.close();
            version.release();
        }
    }
}
