package io.dotkv.engine.rocksdb;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.engine.journal.EngineStack;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the readable data of a damaged database into a new one, partition by partition, and replaces the old one by
 * it. A partition of which any piece is unreadable is left out as a whole: under its clock, what is missing would pass
 * for deleted. It is marked so that it begins as a new replica without a vote; journal and event files, which are
 * copied too, go by that mark as well.
 *
 * <p>The old files are only read, and kept. The new ones count from the moment in which their folder has its name;
 * whatever comes in between is done again by the next start, which still finds the mark.
 */
final class RocksRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(RocksRebuild.class);
    private static final long BATCH_BYTES = 1 << 20;
    private static final int PROGRESS_PARTITIONS = 32;
    private static final int LAST_RECORD = 0xff;

    private final Options options;
    private final Path directory;
    private final Path rebuilt;
    private final List<Integer> leftOut = new ArrayList<>();
    private int copied;
    private long bytes;

    RocksRebuild(Options options, Path directory) {
        this.options = options;
        this.directory = directory;
        this.rebuilt = directory.resolveSibling(directory.getFileName() + ".rebuilt");
    }

    /** @throws RocksDBException when the old files cannot be opened at all, or the new ones not be written */
    void run() throws IOException, RocksDBException {
        if (Files.exists(directory)) {
            LOG.warn("Some files in {} are corrupt; rebuilding.", directory);
            delete(rebuilt);
            try (RocksDB from = RocksDB.openReadOnly(options, directory.toString())) {
                copyFrom(from);
            }
            EngineStack.copyFiles(directory, rebuilt);
            Path aside = EngineStack.placeOfCopy(directory, CopyReason.DAMAGED);
            syncParent();
            Files.move(directory, aside, StandardCopyOption.ATOMIC_MOVE);
            syncParent();
            LOG.warn(
                    "{} partitions were copied ({} bytes), {} were left out and are fetched from other "
                            + "nodes: {}. The old files are kept in {} until you delete them.",
                    copied,
                    bytes,
                    leftOut.size(),
                    leftOut,
                    aside);
        }
        if (Files.exists(rebuilt)) {
            Files.move(rebuilt, directory, StandardCopyOption.ATOMIC_MOVE);
            syncParent();
        }
        DamageMark.of(directory).clear();
    }

    private void syncParent() throws IOException {
        DamageMark.sync(directory.toAbsolutePath().resolveSibling(""), StandardOpenOption.READ);
    }

    /** Fills the new folder. The journals are not open yet, so its two memtables take the memory of theirs. */
    void copyFrom(RocksDB from) throws RocksDBException {
        try (Options loading = new Options(options).setWriteBufferSize(options.targetFileSizeBase() / 2);
                RocksDB to = RocksDB.open(loading, rebuilt.toString());
                FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            for (int number = 0; number < PartitionId.MAX_PARTITIONS; number++) {
                copyPartition(from, to, number);
            }
            copyOfStorage(from, to);
            to.flush(waiting);
            to.syncWal();
        }
    }

    private void copyPartition(RocksDB from, RocksDB to, int number) throws RocksDBException {
        RebuildKeys keys = new RebuildKeys(new PartitionId(number));
        try {
            if (from.get(keys.replica()) == null) {
                // The mark of an earlier rebuild still keeps journal and event files out of the partition.
                copyKey(from, to, keys.catchingUp());
                return;
            }
            copy(from, to, keys.start(), keys.end());
            if (++copied % PROGRESS_PARTITIONS == 0) {
                LOG.info("{} partitions copied, {} bytes; at partition {}.", copied, bytes, number);
            }
        } catch (RocksDBException e) {
            leaveOut(e, to, keys.start(), keys.end());
            to.put(keys.catchingUp(), RebuildKeys.leftOut());
            leftOut.add(number);
        }
    }

    private static void leaveOut(RocksDBException damage, RocksDB to, byte[] start, byte[] end)
            throws RocksDBException {
        if (!RocksFailures.isDamage(damage)) {
            throw damage;
        }
        to.deleteRange(start, end);
    }

    /** Without its id the storage takes its disk for a new one, and all of its replicas catch up before they vote. */
    private void copyOfStorage(RocksDB from, RocksDB to) throws RocksDBException {
        boolean isWhole = true;
        try {
            copy(from, to, RebuildKeys.startOfStorage(), RebuildKeys.recordOfStorage());
        } catch (RocksDBException e) {
            leaveOut(e, to, RebuildKeys.startOfStorage(), RebuildKeys.recordOfStorage());
            LOG.warn("Writes that were kept for other nodes are unreadable, and lost here.");
            LOG.warn("Batches of commands may be lost with them: all partitions catch up before they vote.");
            isWhole = false;
        }
        try {
            if (isWhole) {
                copyKey(from, to, RebuildKeys.recordOfStorage());
            }
        } catch (RocksDBException e) {
            leaveOut(e, to, RebuildKeys.recordOfStorage(), RebuildKeys.recordOfEngine(0, 0));
            LOG.warn("The id of the storage is unreadable: all partitions catch up before they vote.");
        }
        for (int part = 1; part <= RebuildKeys.ENGINE_PARTS; part++) {
            copyRecords(from, to, part);
        }
    }

    /** Every checkpoint writes these keys. An iterator would read all their old versions, and a get only the newest. */
    private static void copyRecords(RocksDB from, RocksDB to, int part) throws RocksDBException {
        try {
            int number = 0;
            while (number <= LAST_RECORD && copyKey(from, to, RebuildKeys.recordOfEngine(part, number))) {
                number++;
            }
        } catch (RocksDBException e) {
            leaveOut(e, to, RebuildKeys.recordOfEngine(part, 0), RebuildKeys.recordOfEngine(part + 1, 0));
            to.delete(RebuildKeys.recordOfStorage());
            LOG.warn(
                    "A record of the journals or event files is unreadable: all partitions catch up before they vote.");
        }
    }

    /** Returns whether the key is there. */
    private static boolean copyKey(RocksDB from, RocksDB to, byte[] key) throws RocksDBException {
        byte[] value = from.get(key);
        if (value != null) {
            to.put(key, value);
        }
        return value != null;
    }

    private void copy(RocksDB from, RocksDB to, byte[] start, byte[] end) throws RocksDBException {
        try (Slice bound = new Slice(end);
                ReadOptions reading =
                        new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
                WriteOptions writing = new WriteOptions();
                WriteBatch batch = new WriteBatch();
                RocksIterator iterator = from.newIterator(reading)) {
            for (iterator.seek(start); iterator.isValid(); iterator.next()) {
                batch.put(iterator.key(), iterator.value());
                if (batch.getDataSize() >= BATCH_BYTES) {
                    bytes += batch.getDataSize();
                    to.write(writing, batch);
                    batch.clear();
                }
            }
            iterator.status();
            bytes += batch.getDataSize();
            to.write(writing, batch);
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
