package io.dotkv.engine.rocksdb;

import com.google.common.base.Throwables;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Takes a sorted batch into the database as table files, past the write-ahead log and the memtable. Each part of the
 * batch becomes one file, and the parts are sorted, compressed and synced in parallel. A batch that is too small for a
 * file is an ordinary synced write. So is one that deletes a range, on a platform without the {@link NativeCalls}.
 * Nobody else writes meanwhile.
 */
final class SortedWrite implements Engine.Changes, AutoCloseable {
    /** Each file is one more for reads to look into, and brings the next compaction nearer. */
    private static final int SMALLEST_FILE_BYTES = 256 << 10;

    private static final ThreadFactory THREADS =
            Thread.ofPlatform().daemon().name("dotkv-table-writer").factory();

    private final View present;
    private final Engine.Batch batch;
    private final List<TableFile> files = new ArrayList<>();
    /** The changes of a batch of one part, until it is known where they go. */
    private final Engine.Batch first = new Engine.Batch();

    /** The deleted ranges that have keys. */
    private final List<Consumer<TableFile>> tombstones = new ArrayList<>();

    private long firstBytes;
    private boolean isFile;
    private @Nullable RocksBatch ordinary;

    /** @param directory of the database */
    SortedWrite(View present, Options options, Path directory, Engine.Batch batch) {
        this.present = present;
        this.batch = batch;
        int from = 0;
        for (int split : batch.splits()) {
            files.add(new TableFile(options, directory.resolve("next-table-" + files.size() + ".tmp"), from, split));
            from = split;
        }
        files.add(new TableFile(options, directory.resolve("next-table.tmp"), from, Integer.MAX_VALUE));
    }

    /** Makes all changes durable and visible, in one step. */
    void commit(RocksDB db, WriteOptions synced, BlobFiles blobs) throws RocksDBException {
        batch.applyTo(this);
        if (isInParts()) {
            writeParts();
            TableFile.ingest(files, db, blobs);
        } else if (isFile) {
            finish(files.getFirst());
            TableFile.ingest(files, db, blobs);
        } else {
            if (ordinary == null) {
                ordinary = new RocksBatch();
                first.applyTo(ordinary);
            }
            db.write(synced, ordinary.batch());
        }
    }

    /** It is decided when the deleted ranges, which come first, have been seen. */
    private boolean isInParts() {
        return files.size() > 1 && ordinary == null;
    }

    /** Also after a failure it waits for all threads, since they read memory that the caller frees. */
    private void writeParts() throws RocksDBException {
        List<Future<TableFile>> parts;
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(THREADS)) {
            parts = files.stream()
                    .map(file -> threads.submit(() -> written(file)))
                    .toList();
        }
        for (Future<TableFile> part : parts) {
            if (part.state() != Future.State.SUCCESS) {
                Throwables.throwIfInstanceOf(part.exceptionNow(), RocksDBException.class);
                Throwables.throwIfUnchecked(part.exceptionNow());
            }
        }
    }

    private TableFile written(TableFile file) throws RocksDBException {
        batch.applyTo(file);
        finish(file);
        return file;
    }

    private void finish(TableFile file) throws RocksDBException {
        tombstones.forEach(tombstone -> tombstone.accept(file));
        file.finish();
    }

    @Override
    public boolean wants(int prefix) {
        return !isInParts();
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (isFile) {
            throw new IllegalStateException("the ranges of a sorted batch come first");
        }
        if (isEmpty(from, to)) {
            return;
        }
        if (NativeCalls.areAvailable()) {
            first.deleteRange(from, to);
            tombstones.add(file -> file.addTombstone(from, to));
        } else {
            ordinary = ordinary == null ? new RocksBatch() : ordinary;
            ordinary.deleteRange(from, to);
        }
    }

    /** Most ranges that are deleted as a routine have nothing. */
    private boolean isEmpty(byte[] from, byte[] to) {
        try (Cursor cursor = present.scan(from, to)) {
            return !cursor.next();
        } catch (DamagedDataException unknown) {
            return false;
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        if (!isInParts()) {
            targetOf(key.length + value.length).put(key, value);
        }
    }

    @Override
    public void delete(byte[] key) {
        if (!isInParts()) {
            targetOf(key.length).delete(key);
        }
    }

    private Engine.Changes targetOf(int bytes) {
        if (ordinary != null) {
            return ordinary;
        }
        firstBytes += bytes;
        if (!isFile && firstBytes >= SMALLEST_FILE_BYTES) {
            isFile = true;
            first.applyTo(files.getFirst());
        }
        return isFile ? files.getFirst() : first;
    }

    @Override
    public void close() {
        if (ordinary != null) {
            ordinary.close();
        }
        files.forEach(TableFile::close);
    }
}
