package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints in parts, small steps of compactions, and the size of the files of a rebuild. */
@Tag("integration")
class ManyLanesTest {
    private static final int LANES = 8;
    private static final int ROW_BYTES = 4_000;

    @TempDir
    private Path folder;

    private EngineSettings settings(long memtableBytes) {
        return new EngineSettings(folder.resolve("engine"), 32 << 20, memtableBytes, EngineSettings.Compression.NONE);
    }

    private static EngineKeys keys(int partition) {
        return new EngineKeys(new PartitionId(partition));
    }

    private static byte[] row(int partition, int number) {
        return keys(partition).row(Key.of("key " + (10_000 + number)));
    }

    private static byte[] value(int round) {
        return Arrays.copyOf(new byte[] {(byte) round}, ROW_BYTES);
    }

    private static void write(Engine engine, Consumer<Engine.Batch> changes) {
        Engine.Batch batch = new Engine.Batch();
        changes.accept(batch);
        engine.write(batch, false);
    }

    private static Engine.Batch inParts(Consumer<Engine.Changes> source) {
        Engine.Batch batch = Engine.Batch.sorted(source);
        batch.splitAt(IntStream.of(1, 2, 3)
                .mapToObj(each -> RebuildKeys.prefixOf(keys(each).start()))
                .toList());
        return batch;
    }

    private long tableFiles() throws IOException {
        return MoreFiles.listFiles(folder.resolve("engine")).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .count();
    }

    @Test
    void rowsThatAllLanesOverwriteAreNeverStaleAndOutliveTheEngine() throws IOException {
        EngineSettings settings = settings(12 << 20).withShards(LANES);
        try (Engine engine = new RocksProvider().open(settings)) {
            for (int number = 0; number < 600; number++) {
                for (int partition = 0; partition < LANES; partition++) {
                    byte[] key = row(partition, number % 200);
                    byte[] log = keys(partition).log(new Actor(1, 1), number + 1);
                    int round = number / 200;
                    assertThat(Arrays.equals(engine.get(key), round == 0 ? null : value(round - 1)))
                            .isTrue();
                    write(engine, batch -> {
                        batch.put(key, value(round));
                        batch.put(log, key);
                    });
                }
            }
        }
        assertThat(Files.readString(folder.resolve("engine/LOG"))).contains("next-table-0.tmp");
        try (Engine engine = new RocksProvider().open(settings)) {
            assertThat(IntStream.range(0, 200 * LANES))
                    .allMatch(each -> Arrays.equals(engine.get(row(each % LANES, each / LANES)), value(2)));
        }
    }

    @Test
    void eachPartWithKeysIsAFileAndCanDeleteARange() throws IOException {
        try (Engine engine = RocksEngine.open(settings(4 << 20))) {
            engine.write(
                    inParts(changes -> IntStream.of(0, 2, 3).forEach(each -> changes.put(row(each, 1), value(1)))),
                    true);
            assertThat(tableFiles()).isEqualTo(3);
            engine.write(
                    inParts(changes -> {
                        changes.deleteRange(keys(2).start(), keys(2).end());
                        changes.put(row(3, 1), value(2));
                    }),
                    true);

            assertThat(engine.get(row(0, 1))).isEqualTo(value(1));
            assertThat(engine.get(row(2, 1))).isNull();
            assertThat(engine.get(row(3, 1))).isEqualTo(value(2));
        }
    }

    @Test
    void noPartIsVisibleWhenOneCannotBeWritten() throws IOException {
        try (Engine engine = RocksEngine.open(settings(4 << 20))) {
            Files.createDirectories(folder.resolve("engine/next-table-1.tmp/in the way"));
            Engine.Batch batch =
                    inParts(changes -> IntStream.range(0, 4).forEach(each -> changes.put(row(each, 1), value(1))));

            assertThatThrownBy(() -> engine.write(batch, true)).isInstanceOf(EngineException.class);

            assertThat(tableFiles()).isZero();
        }
    }

    @Test
    void deletedDataIsCompactedInStepsOfAFewFiles() throws IOException {
        int fileBytes = 512 << 10;
        try (RocksEngine engine = RocksEngine.open(settings(fileBytes))) {
            IntStream.range(0, 20)
                    .forEach(partition -> engine.write(
                            Engine.Batch.sorted(changes -> IntStream.range(0, 120)
                                    .forEach(number -> changes.put(row(partition, number), value(1)))),
                            true));
            write(
                    engine,
                    batch -> IntStream.range(0, 1_200).forEach(each -> batch.delete(row(each % 20, each / 20 * 2))));

            engine.compactWhatIsDue();

            assertThat(engine.bytesWithin(keys(0).start(), keys(20).end())).isLessThan(1_300L * ROW_BYTES);
        }
        assertThat(Pattern.compile("input_data_size\": (\\d+)")
                        .matcher(Files.readString(folder.resolve("engine/LOG")))
                        .results()
                        .map(step -> Long.valueOf(step.group(1))))
                .isNotEmpty()
                .allMatch(bytes -> bytes < 6L * fileBytes);
    }

    @Test
    void aRebuildMakesFilesAsLargeAsACheckpoint() throws IOException {
        try (Engine engine = RocksEngine.open(settings(32 << 20))) {
            write(engine, batch -> {
                batch.put(keys(0).replica(), new byte[1]);
                IntStream.range(0, 3_000).forEach(number -> batch.put(row(0, number), value(1)));
            });
        }
        Files.createFile(folder.resolve("engine.unreadable"));

        try (Engine rebuilt = RocksEngine.open(settings(32 << 20))) {
            assertThat(rebuilt.get(row(0, 2_999))).isEqualTo(value(1));
            assertThat(tableFiles()).isOne();
        }
    }
}
