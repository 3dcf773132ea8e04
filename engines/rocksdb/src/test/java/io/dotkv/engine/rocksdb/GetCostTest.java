package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.PerfContext;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** Counts the bytes that gets read from files with many small rows, in a node of 512 MiB. */
@Tag("integration")
class GetCostTest {
    private static final int KEYS = "full".equals(System.getProperty("dotkv.figures")) ? 10_000_000 : 1_200_000;
    private static final int GETS = 2_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final EngineSettings settings;

    GetCostTest(@TempDir Path folder) {
        settings = new EngineSettings(folder.resolve("engine"), 38 << 20, 42 << 20, EngineSettings.Compression.LZ4);
        RocksLibrary.load(folder.resolve("native"));
    }

    /** Those with even numbers exist. */
    private static byte[] key(long number) {
        return ByteBuffer.allocate(16).putLong(8, number).array();
    }

    /** Writes files of the size that compactions give them. */
    private void fill(RocksDB db, Options options) throws RocksDBException {
        String file = settings.directory().resolveSibling("next.sst").toString();
        byte[] value = new byte[20];
        for (int number = 0; number < KEYS; ) {
            try (EnvOptions environment = new EnvOptions();
                    SstFileWriter writer = new SstFileWriter(environment, options);
                    IngestExternalFileOptions moving = new IngestExternalFileOptions().setMoveFiles(true)) {
                writer.open(file);
                do {
                    random.nextBytes(value);
                    writer.put(key(2L * number), value);
                } while (++number < KEYS && (number % 1000 != 0 || writer.fileSize() < settings.memtableBytes()));
                writer.finish();
                db.ingestExternalFile(List.of(file), moving);
            }
        }
    }

    private long bytesPerGet(Engine engine, PerfContext work, boolean ofPresentKeys) {
        long before = work.getBlockReadByte();
        for (int get = 0; get < GETS; get++) {
            byte[] key = key(2L * random.nextInt(KEYS) + (ofPresentKeys ? 0 : 1));
            byte[] cached = engine.getCached(key);
            byte[] value = engine.get(key);
            assertThat(value != null).isEqualTo(ofPresentKeys);
            assertThat(cached).isIn(value, Engine.NOT_CACHED);
        }
        return (work.getBlockReadByte() - before) / GETS;
    }

    private void assertGetsAreCheap(Options ofFiles) throws RocksDBException {
        RocksResources resources = RocksResources.of(settings);
        RocksDB db = RocksDB.open(resources.options(), settings.directory().toString());
        try (Engine engine = new RocksEngine(resources, db, settings.directory())) {
            fill(db, ofFiles);
            long first = bytesPerGet(engine, db.getPerfContext(), true);
            long present = bytesPerGet(engine, db.getPerfContext(), true);
            long absent = bytesPerGet(engine, db.getPerfContext(), false);
            System.out.printf(
                    Locale.ROOT,
                    "%,d keys, bytes read for a get: %,d at first, then %,d, and %,d for an absent key%n",
                    KEYS,
                    first,
                    present,
                    absent);
            assertThat(present).isLessThan(16 << 10);
            assertThat(absent).isLessThan(4 << 10);
        }
    }

    @Test
    void aGetReadsAFewSmallBlocks() throws RocksDBException {
        try (RocksResources resources = RocksResources.of(settings)) {
            assertGetsAreCheap(resources.options());
        }
        try (Options options = new Options();
                RocksDB db = RocksDB.openReadOnly(options, settings.directory().toString())) {
            assertThat(db.getPropertiesOfAllTables().values())
                    .allMatch(table -> table.getIndexPartitions() > 1, "has a partitioned index");
        }
    }

    @Test
    void filesWithWholeFiltersAndIndexesAreReadAndTheirFiltersFitIntoTheCache() throws RocksDBException {
        try (RocksResources resources = RocksResources.of(settings)) {
            assertGetsAreCheap(resources
                    .options()
                    .setTableFormatConfig(new BlockBasedTableConfig()
                            .setFilterPolicy(resources.filter())
                            .setFormatVersion(6)));
        }
    }

    /** Only the name of its block in the file tells the kind of a filter. */
    @ParameterizedTest
    @CsvSource({"38, true", "4, false"})
    void aCheckpointHasAWholeFilterUnlessTheCacheIsSmall(long cacheMib, boolean isWhole) throws IOException {
        try (Engine engine = RocksEngine.open(settings.withBlockCacheBytes(cacheMib << 20))) {
            engine.write(
                    Engine.Batch.sorted(changes -> {
                        for (int number = 0; number < 20_000; number++) {
                            changes.put(key(number), new byte[20]);
                        }
                    }),
                    true);
            assertThat(engine.get(key(1))).hasSize(20);
        }
        Path table = MoreFiles.listFiles(settings.directory()).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow();

        assertThat(Files.readString(table, StandardCharsets.ISO_8859_1).contains("fullfilter."))
                .isEqualTo(isWhole);
    }
}
