package io.dotkv.engine.journal.events;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An engine in front of another one that keeps log records and records of request ids in files of its own. Both are
 * written once and deleted by ranges soon, and request ids are random keys that are looked up in vain: among the rows
 * they would be compacted again and again, and each lookup would search every level.
 *
 * <p>The events of a batch become an immutable sorted file of each kind. The rest of the batch goes to the engine
 * behind together with the manifest that names the files, so a batch is atomic as that engine's batches are. It is made
 * for few large batches: each one with events makes and syncs files.
 *
 * <p>Any thread. Writers take turns and do the merging; readers never wait for them. Closing it closes the engine
 * behind. It has no thread, clock or randomness.
 */
public final class EventFiles extends ForwardingEngine {
    private final Engine behind;
    private final EventFolder folder;
    private final EventWriter writer;

    /** Is held while the versions change, and while a snapshot is paired with them. */
    private final Object publishing = new Object();

    private volatile EventVersion current;

    /** Set while the engine behind writes its manifest: that engine's readers may see it already. */
    private volatile @Nullable EventVersion pending;

    private volatile boolean isClosed;

    /** Guarded by the writer. */
    private @Nullable RuntimeException failure;

    private EventFiles(Engine behind, EventFolder folder, EventWriter writer) {
        super(behind);
        this.behind = behind;
        this.folder = folder;
        this.writer = writer;
        this.current = writer.version();
    }

    /**
     * Opens the files, or begins them. Moves into them what the engine behind still has of their kinds. A partition
     * whose log records are damaged is left out of the engine behind, with the mark {@link RebuildKeys#leftOut}.
     *
     * @param disk a folder of their own. Files are synced as they are written when the engine behind is durable, else
     *     at the close
     * @throws EngineException when that fails; the engine behind is then closed
     */
    public static EventFiles open(Engine behind, Disk disk, EventSettings settings) {
        EventWriter writer = null;
        try {
            EventFolder folder = new EventFolder(disk, behind.isDurable(), settings.filterBytes());
            writer = new EventWriter(folder, settings);
            new EventRecovery(behind, folder, writer).run();
            if (!writer.isMigrated()) {
                new EventMigration(behind, writer, settings).run();
            }
            return new EventFiles(behind, folder, writer);
        } catch (IOException | EngineException e) {
            if (writer != null) {
                writer.close();
            }
            behind.close();
            throw e instanceof EngineException known
                    ? known
                    : new EngineException("cannot open the event files in " + disk + ": " + e.getMessage(), e);
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        EventKind kind = EventKind.of(key);
        if (kind == null) {
            return EventManifest.isKey(key) ? null : behind.get(key);
        }
        return get(kind, key, true);
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        EventKind kind = EventKind.of(key);
        if (kind == null) {
            return EventManifest.isKey(key) ? null : behind.getCached(key);
        }
        return get(kind, key, false);
    }

    private byte @Nullable [] get(EventKind kind, byte[] key, boolean mayRead) {
        EventVersion next = pending;
        byte[] value = getAndRelease(retainCurrent(), kind, key, mayRead);
        if (next == null || Engine.isNotCached(value)) {
            return value;
        }
        if (next.tryRetain()) {
            byte[] nextValue = getAndRelease(next, kind, key, mayRead);
            if (!Engine.isNotCached(nextValue) && Arrays.equals(value, nextValue)) {
                return value;
            }
        }
        if (!mayRead) {
            return NOT_CACHED;
        }
        try (Snapshot snapshot = snapshot()) {
            return snapshot.get(key);
        }
    }

    private static byte @Nullable [] getAndRelease(EventVersion held, EventKind kind, byte[] key, boolean mayRead) {
        try {
            return held.of(kind).get(key, mayRead);
        } finally {
            held.release();
        }
    }

    private EventVersion retainCurrent() {
        while (!isClosed) {
            EventVersion version = current;
            if (version.tryRetain()) {
                return version;
            }
        }
        throw closed();
    }

    private EngineException closed() {
        return new EngineException("the event files in " + folder + " are closed");
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        if (EventSnapshot.isBehind(from, to)) {
            return behind.scan(from, to);
        }
        EventKind kind = EventKind.ofAll(from, to);
        if (kind != null && pending == null) {
            return EventSnapshot.scan(retainCurrent(), kind, from, to);
        }
        EventSnapshot snapshot = pair();
        try {
            return snapshot.scan(from, to, snapshot::close);
        } catch (RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    @Override
    public Snapshot snapshot() {
        return pair();
    }

    private EventSnapshot pair() {
        Snapshot rows;
        EventVersion before;
        EventVersion next;
        synchronized (publishing) {
            if (isClosed) {
                throw closed();
            }
            rows = behind.snapshot();
            before = retainCurrent();
            next = pending;
            if (next == null || !next.tryRetain()) {
                return new EventSnapshot(rows, before);
            }
        }
        try {
            boolean isCommitted = Arrays.equals(rows.get(EventManifest.key()), next.manifest());
            (isCommitted ? before : next).release();
            return new EventSnapshot(rows, isCommitted ? next : before);
        } catch (RuntimeException e) {
            before.release();
            next.release();
            rows.close();
            throw e;
        }
    }

    @Override
    public void write(Batch batch, boolean sync) {
        synchronized (writer) {
            if (isClosed) {
                throw closed();
            } else if (failure != null) {
                throw new EngineException("an earlier write has failed: " + failure.getMessage(), failure);
            }
            try {
                if (EventBatch.extract(batch, writer)) {
                    writer.endBatch((next, mustSync) -> commit(batch, next, sync || mustSync));
                } else {
                    behind.write(batch, sync);
                }
            } catch (RuntimeException e) {
                failure = e;
                throw e;
            }
        }
    }

    /** After a failure the version stays pending, since the engine behind may show its manifest or not. */
    private void commit(Batch batch, EventVersion next, boolean sync) {
        EventVersion before = current;
        synchronized (publishing) {
            pending = next;
        }
        behind.write(EventBatch.rest(batch, next.manifest()), sync);
        synchronized (publishing) {
            current = next;
            pending = null;
        }
        before.release();
    }

    @Override
    public boolean isDamaged() {
        return folder.isDamaged() || behind.isDamaged();
    }

    @Override
    public long diskBytes() {
        EventVersion version = current;
        long own = version.of(EventKind.LOG).fileBytes()
                + version.of(EventKind.NAMES).fileBytes();
        return behind.diskBytes() + (behind.isDurable() ? own : 0);
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        EventVersion version = current;
        long bytes = behind.bytesWithin(from, to);
        for (EventKind kind : EventKind.values()) {
            bytes += kind.isWithin(from, to) ? version.of(kind).bytesWithin(from, to) : 0;
        }
        return bytes;
    }

    /** @throws EngineException when the files of an engine that is not durable cannot be synced; all is closed then */
    @Override
    public void close() {
        synchronized (writer) {
            synchronized (publishing) {
                if (isClosed) {
                    return;
                }
                isClosed = true;
            }
            try {
                if (!folder.isDurable()) {
                    folder.syncAll();
                }
            } catch (IOException e) {
                throw writer.failure(e);
            } finally {
                writer.close();
                Stream.of(current, pending).filter(Objects::nonNull).forEach(EventVersion::release);
                behind.close();
            }
        }
    }
}
