package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ticker;
import com.google.common.primitives.Ints;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** The free space is a quarter of the data. Only the worker compacts, so that each test has the files that it means. */
@Tag("integration")
class TightDiskTest {
    private static final int FILE_BYTES = 128 << 10;
    private static final int DATA_BYTES = 40 * FILE_BYTES;

    private final Path directory;
    private final RocksResources resources;
    private final RocksDB db;
    private final DiskRoom room;
    private final CompactionWorker worker;
    private long freeBytes = DATA_BYTES / 4;
    private long nowNanos;
    private int valueBytes = 1_000;

    TightDiskTest(@TempDir Path folder) throws RocksDBException {
        directory = folder.resolve("engine");
        RocksLibrary.load(folder.resolve("native"));
        resources =
                RocksResources.of(new EngineSettings(directory, 1 << 20, FILE_BYTES, EngineSettings.Compression.NONE));
        db = RocksDB.open(
                resources.options().setDisableAutoCompactions(true).setWriteBufferSize(2L * DATA_BYTES),
                directory.toString());
        room = new DiskRoom(db, resources, () -> freeBytes);
        Ticker ticker = new Ticker() {
            @Override
            public long read() {
                return nowNanos;
            }
        };
        worker = new CompactionWorker(
                db,
                new NativeUse(),
                DamageMark.of(directory),
                new BlobFiles(db, resources.options()),
                ticker,
                room,
                resources);
    }

    @AfterEach
    void close() {
        worker.stop();
        worker.close();
        db.close();
        resources.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 20_000})
    void aTenthOfTheValuesIsFreedThoughItsTombstonesOverlapEverything(int bytes) throws RocksDBException {
        valueBytes = bytes;
        fill();
        long before = dataBytes();
        for (int row = 0; row < rows(); row += 10) {
            db.delete(Ints.toByteArray(row));
        }

        work();

        assertThat(dataBytes()).isLessThan(before * 92 / 100);
        assertHas(0, row -> row % 10 != 0);
    }

    @Test
    void aDeletedRangeLargerThanTheFreeSpaceIsFreedOnceNoSnapshotSeesIt() throws RocksDBException {
        fill();
        Snapshot snapshot = db.getSnapshot();
        db.deleteRange(Ints.toByteArray(100), Ints.toByteArray(4_000));
        worker.reclaim(Ints.toByteArray(100), Ints.toByteArray(4_000));
        work();
        assertThat(dataBytes()).isGreaterThan(DATA_BYTES);

        db.releaseSnapshot(snapshot);
        work();

        assertThat(dataBytes()).isLessThan(DATA_BYTES / 3);
        assertHas(0, row -> row < 100 || row >= 4_000);
    }

    @Test
    void aFirstLevelThatRocksDbCannotCompactGoesDownInOrder() throws RocksDBException {
        fill();
        for (int file = 0; file < 20; file++) {
            put(1 + file / 10, file % 10, 10);
        }
        freeBytes = DATA_BYTES / 2;
        assertThat(room.look()).isFalse();
        assertThatThrownBy(db::compactRange).matches(e -> RocksFailures.isPostponed((RocksDBException) e));

        work();

        assertThat(db.getColumnFamilyMetaData().levels().getFirst().files()).hasSizeLessThan(8);
        assertHas(2, _ -> true);
    }

    @Test
    void theBlobFilesOfOneCollectionFitTheRoom() throws RocksDBException {
        valueBytes = 20_000;
        fill();
        put(1, 0, 2);
        db.compactRange();

        long last = new BlobFiles(db, resources.options()).lastToCollect(Long.MAX_VALUE, room);

        long halfLiveBytes = 0;
        for (int number = 0; number <= last; number++) {
            halfLiveBytes +=
                    directory.resolve("%06d.blob".formatted(number)).toFile().length();
        }
        assertThat(halfLiveBytes / 2).isBetween(1L, room.compactionBytes());
    }

    @Test
    void theDiskIsFullWithinItsReserveButNotByTheOutputOfACompaction() throws IOException, RocksDBException {
        freeBytes = room.reserveBytes() - FILE_BYTES;
        Path output = Files.write(directory.resolve("999999.sst"), new byte[2 * FILE_BYTES]);
        assertThat(room.look()).isFalse();

        Files.delete(output);
        assertThat(room.look()).isTrue();
        freeBytes = room.reserveBytes();
        assertThat(room.look()).isTrue();
        freeBytes += FILE_BYTES;
        assertThat(room.look()).isFalse();
    }

    private int rows() {
        return DATA_BYTES / valueBytes;
    }

    private byte[] value(int row, int version) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(3L * row + version).nextBytes(value);
        return value;
    }

    private void fill() throws RocksDBException {
        put(0, 0, 1);
        try (CompactRangeOptions all = new CompactRangeOptions()
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce)) {
            db.compactRange(db.getDefaultColumnFamily(), null, null, all);
        }
    }

    private void put(int version, int first, int distance) throws RocksDBException {
        for (int row = first; row < rows(); row += distance) {
            db.put(Ints.toByteArray(row), value(row, version));
        }
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options);
        }
    }

    private void work() {
        for (int look = 0; look < 15; look++) {
            nowNanos += TimeUnit.MINUTES.toNanos(1);
            worker.compactWhatIsDue();
        }
    }

    private long dataBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-sst-files-size") + BlobFiles.bytesOf(db);
    }

    private void assertHas(int version, IntPredicate isKept) throws RocksDBException {
        for (int row = 0; row < rows(); row++) {
            assertThat(db.get(Ints.toByteArray(row))).isEqualTo(isKept.test(row) ? value(row, version) : null);
        }
    }
}
