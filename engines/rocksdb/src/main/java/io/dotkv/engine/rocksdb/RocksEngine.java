package io.dotkv.engine.rocksdb;

import com.google.common.base.Ticker;
import io.dotkv.engine.journal.EngineStack;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.Holder;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB as an engine, with one column family. It is made for the checkpoints of a journal in front of it: a large
 * sorted batch becomes a table file at once, and its own write-ahead log and memtables are small.
 */
public final class RocksEngine implements Engine {
    static final String NAME = "rocksdb";

    private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
    private static final long CLOSE_MILLIS = 10_000;

    private final RocksResources resources;
    private final RocksDB db;
    private final Path directory;
    private final DamageMark mark;
    private final NativeUse use = new NativeUse();
    private final ProbeGate probes = new ProbeGate();
    private final BlobFiles blobs;
    private final DiskRoom room;
    private final CompactionWorker space;
    private final ReadOptions cachedOnly = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
    private final ReadOptions fromDisk = new ReadOptions();
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteOptions unsynced = new WriteOptions().setSync(false);

    RocksEngine(RocksResources resources, RocksDB db, Path directory) {
        this.resources = resources;
        this.db = db;
        this.directory = directory;
        this.mark = DamageMark.of(directory, this::stopCompactions);
        this.blobs = new BlobFiles(db, resources.options());
        this.room = new DiskRoom(db, resources, this::freeBytes);
        this.space = new CompactionWorker(db, use, mark, blobs, Ticker.systemTicker(), room, resources);
    }

    /**
     * Opens the database, or makes a new one. Rebuilds it first when a part of it was found to be unreadable.
     *
     * @throws EngineException when another process has it open, its files are damaged, or RocksDB's library cannot be
     *     loaded
     */
    public static RocksEngine open(EngineSettings settings) {
        RocksLibrary.load(settings.directory().resolveSibling("native"));
        RocksResources resources = RocksResources.of(settings);
        try {
            if (DamageMark.of(settings.directory()).isSet()) {
                new RocksRebuild(resources.options(), settings.directory()).run();
            }
            PrivateFiles.createFolders(settings.directory());
            if (DiskRoom.isTight(settings.directory().toFile().getUsableSpace(), settings.memtableBytes())) {
                // Until the first look at the room.
                resources.limitCompactions(0);
            }
            RocksDB db = RocksDB.open(resources.options(), settings.directory().toString());
            RocksEngine engine = new RocksEngine(resources, db, settings.directory());
            engine.space.start();
            return engine;
        } catch (RocksDBException | IOException e) {
            resources.close();
            throw RocksFailures.ofOpening(settings.directory(), e);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    /** Something that RocksDB does. */
    private interface Call<T extends @Nullable Object> {
        T run() throws RocksDBException;
    }

    private <T extends @Nullable Object> T call(String what, Call<T> call) {
        use.enter();
        try {
            return call.run();
        } catch (RocksDBException e) {
            throw mark.noted(RocksFailures.of("cannot " + what + " in " + directory, e));
        } finally {
            use.leave();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(fromDisk, key);
    }

    private byte @Nullable [] get(ReadOptions options, byte[] key) {
        return call("read", () -> db.get(options, key));
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        if (!probes.admits()) {
            return NOT_CACHED;
        }
        byte[] value = probe(key);
        probes.probed(!Engine.isNotCached(value));
        return value;
    }

    private byte @Nullable [] probe(byte[] key) {
        // Unlike a get, this tells a miss without an exception.
        Holder<byte[]> found = new Holder<>();
        if (!call("read", () -> db.keyMayExist(cachedOnly, key, found))) {
            return null;
        }
        byte[] value = found.getValue();
        if (value == null) {
            return NOT_CACHED;
        }
        // An index that is not in the cache looks like an empty value.
        return value.length > 0 ? value : call("read", () -> getCachedExactly(key));
    }

    private byte @Nullable [] getCachedExactly(byte[] key) throws RocksDBException {
        try {
            return db.get(cachedOnly, key);
        } catch (RocksDBException e) {
            if (RocksFailures.codeOf(e) == Status.Code.Incomplete) {
                return NOT_CACHED;
            }
            throw e;
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return cursor(null, from, to);
    }

    private Cursor cursor(org.rocksdb.@Nullable Snapshot snapshot, byte[] from, byte[] to) {
        use.enter();
        Runnable counted = space.countSkipped();
        return new RocksCursor(db, mark, new ReadOptions().setSnapshot(snapshot), from, to, () -> {
            counted.run();
            use.leave();
        });
    }

    @Override
    public void write(Batch batch, boolean sync) {
        var _ = call("write", () -> {
            if (!batch.isSorted() || mark.isSet() || !writeSorted(batch)) {
                try (RocksBatch whole = new RocksBatch()) {
                    batch.applyTo(whole);
                    db.write(sync ? synced : unsynced, whole.batch());
                }
            }
            space.freed(batch.freedBytes());
            return true;
        });
    }

    /** False when it has met damage: an ingestion reads other files to find its level, and a plain write reads none. */
    private synchronized boolean writeSorted(Batch batch) throws RocksDBException {
        try (SortedWrite write = new SortedWrite(this, resources.ofCheckpoints(), directory, batch)) {
            write.commit(db, synced, blobs);
            return true;
        } catch (RocksDBException e) {
            if (!RocksFailures.isDamage(e)) {
                throw e;
            }
            var _ = mark.noted(RocksFailures.of("cannot write in " + directory, e));
            return false;
        }
    }

    @Override
    public void sync() {
        var _ = call("sync", () -> {
            db.syncWal();
            return true;
        });
    }

    @Override
    public Snapshot snapshot() {
        use.enter();
        return new RocksSnapshot(db.getSnapshot());
    }

    private final class RocksSnapshot implements Snapshot {
        private final org.rocksdb.Snapshot snapshot;
        private final ReadOptions options;
        private boolean closed;

        RocksSnapshot(org.rocksdb.Snapshot snapshot) {
            this.snapshot = snapshot;
            this.options = new ReadOptions().setSnapshot(snapshot);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return RocksEngine.this.get(options, key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return cursor(snapshot, from, to);
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                options.close();
                db.releaseSnapshot(snapshot);
                use.leave();
            }
        }
    }

    @Override
    public boolean isStalled() {
        // RocksDB tells listeners of a stop only when it is over, since the thread that would tell them waits.
        return call("look at", () -> db.getLongProperty("rocksdb.is-write-stopped")) != 0;
    }

    /** The bytes a second to which RocksDB would limit ordinary writes at present; 0 for no limit. */
    long delayedWriteRate() {
        return call("look at", () -> db.getLongProperty("rocksdb.actual-delayed-write-rate"));
    }

    long tableBytes() {
        return call("measure", () -> db.getLongProperty("rocksdb.live-sst-files-size"));
    }

    long indexAndFilterBytes() {
        return call(
                "measure",
                () -> db.getPropertiesOfAllTables().values().stream()
                        .mapToLong(table -> table.getIndexSize() + table.getFilterSize())
                        .sum());
    }

    /** Only if the {@link NativeCalls} are available. */
    void resizeCache(long bytes) {
        var _ = call("resize the cache", () -> {
            NativeCalls.setCapacity(resources.cache(), bytes);
            return true;
        });
    }

    @Override
    public List<EngineStatistic> statistics() {
        return call("read statistics", () -> RocksStatistics.of(db));
    }

    @Override
    public boolean isDamaged() {
        return mark.isSet();
    }

    @Override
    public @Nullable String whyFull() {
        return isDiskFull()
                ? "the disk is nearly full: " + (freeBytes() >> 20) + " MiB are free, and the engine keeps "
                        + (room.reserveBytes() >> 20)
                        + " MiB for deletes and compactions; delete keys, add nodes, or make room on the disk"
                : null;
    }

    @Override
    public boolean isDiskFull() {
        return call("measure", room::look);
    }

    @Override
    public long spareDiskBytes() {
        return room.spareBytes();
    }

    @Override
    public long diskBytes() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException e) {
            throw new EngineException("cannot list " + directory, e);
        }
    }

    @Override
    public long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        return call("measure", () -> {
            try (Slice first = new Slice(from);
                    Slice last = new Slice(to)) {
                return db.getApproximateSizes(
                                List.of(new Range(first, last)),
                                SizeApproximationFlag.INCLUDE_FILES,
                                SizeApproximationFlag.INCLUDE_BLOB_FILES,
                                SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
            }
        });
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        space.reclaim(from, to);
    }

    /** Does now what its thread does every few seconds. */
    void compactWhatIsDue() {
        space.compactWhatIsDue();
    }

    @Override
    public String keepCopy(CopyReason reason) {
        Path copy = EngineStack.placeOfCopy(directory, reason);
        return call("keep a copy", () -> {
            if (Files.exists(copy)) {
                return "a copy of the data of another time is kept in " + copy + " already";
            }
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(copy.toString());
                EngineStack.copyFiles(directory, copy);
                return "a copy of all data as it was is kept in " + copy + " until somebody deletes it";
            } catch (IOException e) {
                throw new EngineException("cannot keep a copy in " + copy + ": " + e.getMessage(), e);
            }
        });
    }

    @Override
    public void close() {
        space.stop();
        if (!use.end(CLOSE_MILLIS)) {
            LOG.warn("the data in {} is still in use or already closed; not closed now, released at exit", directory);
            return;
        }
        space.close();
        cachedOnly.close();
        fromDisk.close();
        synced.close();
        unsynced.close();
        db.close();
        resources.close();
    }

    /**
     * A compaction that meets an unreadable block ends all writes. Without compactions the database takes writes until
     * it is opened again and rebuilt; RocksDB does not stall writes for the number of files then. All data passes the
     * memtables from now on, and each memtable becomes a file that stays, so they grow.
     */
    private void stopCompactions() {
        try {
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(true)
                    .setWriteBufferSize(resources.damagedMemtableBytes())
                    .build());
        } catch (RocksDBException e) {
            LOG.warn("Compactions in {} cannot be stopped; one that reads corrupt data ends all writes.", directory, e);
        }
    }
}
