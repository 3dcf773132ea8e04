package io.dotkv.engine.rocksdb;

import com.google.common.primitives.Ints;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A table file for ingestion, with those keys of a sorted batch whose prefixes are in a range. One thread at a time.
 */
final class TableFile implements Engine.Changes, AutoCloseable {
    private final EnvOptions environment = new EnvOptions();
    private final SstFileWriter writer;
    private final Path path;
    private final int fromPrefix;
    private final int toPrefix;
    private boolean isEmpty = true;
    private long largeBytes;
    private long fileBytes;

    /** @param path in the database's file system; what a killed process has left there is overwritten */
    TableFile(Options options, Path path, int fromPrefix, int toPrefix) {
        this.writer = new SstFileWriter(environment, options);
        this.path = path;
        this.fromPrefix = fromPrefix;
        this.toPrefix = toPrefix;
    }

    @Override
    public boolean wants(int prefix) {
        return prefix >= fromPrefix && prefix < toPrefix;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        if (opensFor(key)) {
            largeBytes += value.length >= BlobFiles.LEAST_BYTES ? value.length : 0;
            RocksBatch.add(() -> writer.put(key, value));
        }
    }

    @Override
    public void delete(byte[] key) {
        if (opensFor(key)) {
            RocksBatch.add(() -> writer.delete(key));
        }
    }

    /** Most deleted ranges are empty, so the file gets the others by {@link #addTombstone}. */
    @Override
    public void deleteRange(byte[] from, byte[] to) {}

    /** Deletes the older keys of a range, as far as they belong here. So the files of a batch do not overlap. */
    void addTombstone(byte[] from, byte[] to) {
        byte[] first = RebuildKeys.prefixOf(from) < fromPrefix ? firstKeyOf(fromPrefix) : from;
        byte[] end = RebuildKeys.prefixOf(to) >= toPrefix ? firstKeyOf(toPrefix) : to;
        if (Arrays.compareUnsigned(first, end) < 0 && opensFor(first)) {
            RocksBatch.add(() -> NativeCalls.deleteRange(writer, first, end));
        }
    }

    /** The prefix of a short key is filled up with zeros, so the first key has none at its end. */
    private static byte[] firstKeyOf(int prefix) {
        int zeros = Integer.numberOfTrailingZeros(prefix) / Byte.SIZE;
        return Arrays.copyOfRange(Ints.toByteArray(prefix), 1, Math.max(1, Integer.BYTES - zeros));
    }

    /** Whether the key belongs here. The first such key makes the file, since RocksDB takes no empty one. */
    private boolean opensFor(byte[] key) {
        boolean isWanted = wants(RebuildKeys.prefixOf(key));
        if (isWanted && isEmpty) {
            isEmpty = false;
            // A kill in the middle of an ingestion leaves a second name of a file that the database has.
            var _ = path.toFile().delete();
            RocksBatch.add(() -> writer.open(path.toString()));
        }
        return isWanted;
    }

    /** Ends the file, durably. */
    void finish() throws RocksDBException {
        if (!isEmpty) {
            writer.finish();
            fileBytes = path.toFile().length();
            readIntoSystemCache();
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

    /** Makes finished files visible, all in one step. */
    static void ingest(List<TableFile> files, RocksDB db, BlobFiles blobs) throws RocksDBException {
        List<String> paths = files.stream()
                .filter(file -> !file.isEmpty)
                .map(file -> file.path.toString())
                .toList();
        if (paths.isEmpty()) {
            return;
        }
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                WriteBatch nothing = new WriteBatch();
                IngestExternalFileOptions moving = new IngestExternalFileOptions().setMoveFiles(true)) {
            // Only a write waits while RocksDB has stopped writes; an ingestion would fill level 0 without a bound.
            db.write(unlogged, nothing);
            db.ingestExternalFile(paths, moving);
        }
        for (TableFile file : files) {
            if (file.largeBytes > BlobFiles.TOLERATED_BYTES / files.size()) {
                blobs.separateIngested(file.fileBytes);
            }
        }
    }

    @Override
    public void close() {
        writer.close();
        environment.close();
    }
}
