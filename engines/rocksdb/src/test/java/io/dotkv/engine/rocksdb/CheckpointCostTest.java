package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.cache.RowCache;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineStatistic;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What checkpoints cost RocksDB in memory and in compactions. */
@Tag("integration")
class CheckpointCostTest {
    private static final int ROWS = 10_000;
    private static final int CACHE_BYTES = 32 << 10;

    private final RocksDB db;
    private final RocksEngine engine;

    CheckpointCostTest(@TempDir Path folder) throws RocksDBException {
        EngineSettings settings =
                new EngineSettings(folder.resolve("engine"), CACHE_BYTES, 4 << 20, EngineSettings.Compression.NONE);
        RocksLibrary.load(folder.resolve("native"));
        RocksResources resources = RocksResources.of(settings);
        db = RocksDB.open(resources.options(), settings.directory().toString());
        engine = new RocksEngine(resources, db, settings.directory());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private static byte[] row(int partition, int number) {
        return new byte[] {0, (byte) partition, 1, (byte) (number >> 8), (byte) number};
    }

    private static void putRows(Engine.Changes changes, int step) {
        for (int partition = 0; partition < 3; partition++) {
            for (int number = 0; number < ROWS; number += step) {
                changes.put(row(partition, number), new byte[30]);
            }
        }
    }

    private static void fill(Engine target) {
        target.write(Engine.Batch.sorted(changes -> putRows(changes, 1)), true);
    }

    private static int rowsOf(View view) {
        int rows = 0;
        try (Cursor cursor = view.scan(row(0, 0), row(3, 0))) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointThatDeletesARangeGoesPastTheMemtable(boolean isInParts) throws RocksDBException {
        fill(engine);
        Engine.Batch batch = Engine.Batch.sorted(changes -> {
            changes.deleteRange(row(0, ROWS / 2), row(2, ROWS / 2));
            putRows(changes, 2);
        });
        batch.splitAt(isInParts ? List.of(0x100, 0x101, 0x201) : List.of());
        try (Engine.Snapshot before = engine.snapshot()) {
            engine.write(batch, true);
            assertThat(rowsOf(before)).isEqualTo(3 * ROWS);
        }

        assertThat(db.getLongProperty("rocksdb.num-entries-active-mem-table")).isZero();
        assertThat(engine.get(row(1, 0))).isNotNull();
        assertThat(engine.get(row(1, 1))).isNull();
        assertThat(rowsOf(engine)).isEqualTo(2 * ROWS);
        db.compactRange();
        assertThat(rowsOf(engine)).isEqualTo(2 * ROWS);
    }

    @Test
    void theBlockCacheTakesFromTheRowCacheWhatIndexesAndFiltersNeed() throws RocksDBException {
        long rowBytes = 6L * CACHE_BYTES;
        try (Engine cached = new CacheDivision(engine, RowCache.of(engine, rowBytes, 1), rowBytes, CACHE_BYTES)) {
            fill(cached);

            long wantedBytes = 2 * engine.indexAndFilterBytes();
            assertThat(wantedBytes).isGreaterThan(2L * CACHE_BYTES);
            assertThat(db.getLongProperty("rocksdb.block-cache-capacity"))
                    .isBetween(wantedBytes, wantedBytes + CACHE_BYTES);
            assertThat(cached.statistics())
                    .filteredOn(each -> each.name().equals(EngineStatistic.CACHE_LIMIT))
                    .flatExtracting(EngineStatistic::values)
                    .containsExactly(7.0 * CACHE_BYTES);
        }
    }

    @Test
    void ingestedFilesThatPileUpLimitTheRateOfWrites() throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setLevel0FileNumCompactionTrigger(2)
                .setLevel0SlowdownWritesTrigger(2)
                .build());
        db.pauseBackgroundWork();
        assertThat(engine.delayedWriteRate()).isZero();
        for (int round = 0; round < 5; round++) {
            fill(engine);
        }
        long rate = engine.delayedWriteRate();
        db.continueBackgroundWork();

        assertThat(rate).isPositive();
    }
}
