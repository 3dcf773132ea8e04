package io.dotkv.engine.journal.events;

import static java.util.Objects.requireNonNull;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches of events and commits them. Files are synced before the engine behind gets the manifest that names
 * them, and deleted after a manifest without them is durable. One thread.
 */
final class EventWriter {
    private final EventFolder folder;
    private final EventStore log;
    private final EventStore names;
    private long sequence;
    private long syncedFiles;
    private boolean isMigrated;

    /** Makes a version the present one, by writing its manifest to the engine behind. Takes the version over. */
    interface Commit {
        void commit(EventVersion next, boolean mustSync);
    }

    EventWriter(EventFolder folder, EventSettings settings) {
        this.folder = folder;
        this.log = new EventStore(EventKind.LOG, folder, settings);
        this.names = new EventStore(EventKind.NAMES, folder, settings);
    }

    void continueAfter(EventManifest manifest) {
        sequence = manifest.sequence();
        isMigrated = manifest.isMigrated();
        folder.continueAt(manifest.nextFile());
    }

    EventStore store(EventKind kind) {
        return kind == EventKind.LOG ? log : names;
    }

    boolean isMigrated() {
        return isMigrated;
    }

    /** With the next batch. */
    void setMigrated() {
        isMigrated = true;
    }

    /** Of either kind, in ascending order; null deletes the key. */
    void put(byte[] key, byte @Nullable [] value) {
        try {
            store(requireNonNull(EventKind.of(key))).put(key, value);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Hides entries of earlier batches. */
    void deleteRange(byte[] from, byte[] to) {
        RangeTombstones.Range range = new RangeTombstones.Range(from.clone(), to.clone(), sequence + 1);
        log.deleteRange(range);
        names.deleteRange(range);
    }

    void endBatch(Commit commit) {
        try {
            sequence++;
            log.endBatch(sequence);
            names.endBatch(sequence);
            if (syncedFiles != folder.nextNumber()) {
                folder.syncIfDurable();
                syncedFiles = folder.nextNumber();
            }
            List<Long> obsolete = new ArrayList<>(log.takeObsolete());
            obsolete.addAll(names.takeObsolete());
            commit.commit(version(), !obsolete.isEmpty());
            for (long number : obsolete) {
                folder.delete(number);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Ends a batch of the start, when there are no readers, with these changes to the engine behind. */
    void endBatch(Engine behind, Engine.Batch changes) {
        endBatch((next, _) -> {
            next.release();
            changes.put(EventManifest.key(), next.manifest());
            behind.write(changes, true);
        });
    }

    /** The caller holds it. */
    EventVersion version() {
        EventManifest manifest =
                new EventManifest(sequence, folder.nextNumber(), isMigrated, log.manifestPart(), names.manifestPart());
        return new EventVersion(log.runSet(), names.runSet(), manifest.encode());
    }

    EngineException failure(IOException e) {
        return new EngineException("cannot write the event files in " + folder + ": " + e.getMessage(), e);
    }

    void close() {
        log.close();
        names.close();
    }
}
