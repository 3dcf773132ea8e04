package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Takes a sorted batch into the database as one table file, past the write-ahead log and the memtable. A batch that is
 * too small for a file, or that deletes a range, which a file written from Java cannot, is an ordinary synced write.
 * Nobody else writes meanwhile.
 */
final class SortedWrite implements Engine.Changes, AutoCloseable {
    /** Each file is one more for reads to look into, and brings the next compaction nearer. */
    private static final int SMALLEST_FILE_BYTES = 256 << 10;

    private final View present;
    private final Options options;
    private final Path path;

    /** The changes until it is known where they go. */
    private final Engine.Batch first = new Engine.Batch();

    private long firstBytes;
    private long largeBytes;
    private @Nullable RocksBatch ordinary;
    private @Nullable TableFile file;

    /** @param path in the database's file system; what a killed process has left there is overwritten */
    SortedWrite(View present, Options options, Path path) {
        this.present = present;
        this.options = options;
        this.path = path;
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (ordinary == null && !isEmpty(from, to)) {
            ordinary = new RocksBatch();
        }
        if (ordinary != null) {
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
        largeBytes += value.length >= BlobFiles.LEAST_BYTES ? value.length : 0;
        targetOf(key.length + value.length).put(key, value);
    }

    @Override
    public void delete(byte[] key) {
        targetOf(key.length).delete(key);
    }

    private Engine.Changes targetOf(int bytes) {
        if (ordinary != null) {
            return ordinary;
        }
        firstBytes += bytes;
        if (file == null && firstBytes >= SMALLEST_FILE_BYTES) {
            file = new TableFile(options);
            file.open(path);
            first.applyTo(file);
        }
        return file == null ? first : file;
    }

    /** Makes all changes durable and visible, in one step. */
    void commit(RocksDB db, WriteOptions synced, BlobFiles blobs) throws RocksDBException {
        if (file == null) {
            if (ordinary == null) {
                ordinary = new RocksBatch();
                first.applyTo(ordinary);
            }
            db.write(synced, ordinary.batch());
            return;
        }
        file.writer.finish();
        long fileBytes = path.toFile().length();
        readIntoSystemCache();
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                WriteBatch nothing = new WriteBatch();
                IngestExternalFileOptions moving = new IngestExternalFileOptions().setMoveFiles(true)) {
            // Only a write waits while compactions lag; an ingestion would add files to level 0 without a bound.
            db.write(unlogged, nothing);
            db.ingestExternalFile(List.of(path.toString()), moving);
        }
        if (largeBytes > BlobFiles.TOLERATED_BYTES) {
            blobs.separateIngested(fileBytes);
        }
    }

    /** RocksDB drops the file from that cache, although it has the newest rows and is compacted soon. */
    private void readIntoSystemCache() {
        try (Arena arena = Arena.ofConfined();
                FileChannel channel = FileChannel.open(path)) {
            channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena).load();
        } catch (IOException e) {
            throw new EngineException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (ordinary != null) {
            ordinary.close();
        }
        if (file != null) {
            file.writer.close();
            file.environment.close();
        }
    }

    private static final class TableFile implements Engine.Changes {
        private final EnvOptions environment = new EnvOptions();
        private final SstFileWriter writer;

        TableFile(Options options) {
            writer = new SstFileWriter(environment, options);
        }

        void open(Path path) {
            // A kill in the middle of an ingestion leaves a second name of a file that the database has.
            var _ = path.toFile().delete();
            RocksBatch.add(() -> writer.open(path.toString()));
        }

        @Override
        public void put(byte[] key, byte[] value) {
            RocksBatch.add(() -> writer.put(key, value));
        }

        @Override
        public void delete(byte[] key) {
            RocksBatch.add(() -> writer.delete(key));
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            throw new IllegalStateException("the ranges of a sorted batch come first");
        }
    }
}
