package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** When deletes make RocksDB write its files anew. */
@Tag("integration")
class CompactionWorkerTest {
    private static final int ROWS = 10_000;
    private static final long PARTITION_BYTES = 100 * ROWS;

    private final RocksResources resources;
    private final RocksDB db;
    private final CompactionWorker worker;
    private long nowNanos;
    private long usableBytes = Long.MAX_VALUE;

    CompactionWorkerTest(@TempDir Path folder) throws RocksDBException {
        Path directory = folder.resolve("engine");
        RocksLibrary.load(folder.resolve("native"));
        resources = RocksResources.of(new EngineSettings(directory, 1 << 20, 8 << 20, EngineSettings.Compression.NONE));
        db = RocksDB.open(resources.options(), directory.toString());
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
                new DiskRoom(db, resources, () -> usableBytes),
                resources);
        fillThreePartitions();
    }

    @AfterEach
    void close() {
        worker.stop();
        worker.close();
        db.close();
        resources.close();
    }

    @Test
    void theSweepOfASmallCollectionWritesOnlyItsTombstones() throws RocksDBException {
        Map<String, Long> before = fileSizes();
        for (int number = 0; number < 1_100; number++) {
            db.delete(row(1, number));
        }
        flush();
        worker.reclaim(row(1, 0), row(1, 0));

        workAfter(60);

        assertThat(fileSizes()).containsAllEntriesOf(before);
        assertThat(sum(fileSizes()) - sum(before)).isBetween(1L, 32L << 10);
    }

    @Test
    void partitionsThatLeaveAreCompactedAfterTheLastOfThem() throws RocksDBException {
        leave(0);
        workAfter(10);
        leave(1);
        Map<String, Long> before = fileSizes();

        workAfter(10);
        assertThat(fileSizes()).isEqualTo(before);

        workAfter(10);
        assertThat(sum(fileSizes())).isBetween(PARTITION_BYTES, sum(before) - 2 * PARTITION_BYTES);
    }

    @Test
    void aPartitionThatHasLeftIsCompactedOnceTheDiskHasRoom() throws RocksDBException {
        leave(1);
        Map<String, Long> before = fileSizes();

        usableBytes = PARTITION_BYTES;
        workAfter(60);
        assertThat(fileSizes()).isEqualTo(before);

        usableBytes = 6 * PARTITION_BYTES;
        workAfter(5);
        assertThat(sum(fileSizes())).isBetween(2 * PARTITION_BYTES, sum(before) - PARTITION_BYTES);
    }

    private static byte[] row(int partition, int number) {
        return new byte[] {0, (byte) partition, 1, (byte) (number >> 8), (byte) number};
    }

    private void fillThreePartitions() throws RocksDBException {
        try (WriteBatch batch = new WriteBatch();
                WriteOptions options = new WriteOptions()) {
            for (int number = 0; number < 3 * ROWS; number++) {
                batch.put(row(number / ROWS, number % ROWS), new byte[100]);
            }
            db.write(options, batch);
        }
        flush();
    }

    private void leave(int partition) throws RocksDBException {
        db.deleteRange(row(partition, 0), row(partition + 1, 0));
        flush();
        worker.reclaim(row(partition, 0), row(partition + 1, 0));
    }

    private void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options);
        }
    }

    private void workAfter(int seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        worker.compactWhatIsDue();
    }

    private Map<String, Long> fileSizes() {
        return db.getLiveFilesMetaData().stream()
                .collect(Collectors.toMap(LiveFileMetaData::fileName, LiveFileMetaData::size));
    }

    private static long sum(Map<String, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
