package io.dotkv.storage.replica.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.dotkv.engine.rocksdb.RocksProvider;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class KeySampleTest {
    private static final PartitionRules RULES =
            PartitionRules.all(PartitionRule.DATABASE).with(0, PartitionRule.KEY);

    private final SplittableRandom random = new SplittableRandom(1);
    private final EngineSettings settings;

    KeySampleTest(@TempDir Path folder) {
        settings = EngineSettings.in(folder.resolve("engine"));
    }

    /** Of these keys in a file. */
    private KeySample sample(int partitions, List<Key> keys, int valueBytes) {
        try (Engine engine = new RocksProvider().open(settings)) {
            Engine.Batch batch = new Engine.Batch();
            for (Key key : keys) {
                byte[] value = new byte[valueBytes];
                random.nextBytes(value);
                batch.put(new EngineKeys(new Partitioning(partitions, RULES).partitionOf(key)).row(key), value);
            }
            engine.write(batch, false);
        }
        try (Engine engine = new RocksProvider().open(settings)) {
            return KeySample.of(
                    engine,
                    IntStream.range(0, partitions).mapToObj(PartitionId::new).toList());
        }
    }

    @Test
    void fewKeysAreCountedExactlyWithStrictOnesAndWithoutInternalRows() {
        Bytes name = Bytes.utf8("name");
        List<Key> keys = List.of(Key.of("plain"), KeySpace.KEYS.row(name), KeySpace.RESTORES.row(name));

        assertThat(sample(256, keys, 10).keys()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"256, 50000, 10", "1, 50000, 10", "256, 150, 100000", "1, 150, 100000"})
    void manyAreEstimatedFromABoundedSample(int partitions, int count, int valueBytes) {
        List<Key> keys =
                IntStream.range(0, count).mapToObj(n -> Key.of("key " + n)).toList();

        KeySample sample = sample(partitions, keys, valueBytes);

        assertThat(sample.keys()).isCloseTo(count, withinPercentage(10));
        assertThat(sample.rowsRead()).isEqualTo(KeySample.MAX_ROWS);
    }

    @ParameterizedTest
    @CsvSource({"0, 50000, 10", "5000, 50000, 10", "0, 150, 100000"})
    void databasesInOnePieceAreNotScaledToAllPartitions(int inFirst, int count, int valueBytes) {
        List<Key> keys = IntStream.range(0, count)
                .mapToObj(n -> DatabaseKeys.stored(n < inFirst ? 2 : 3, Key.of("key " + n)))
                .toList();

        assertThat(sample(256, keys, valueBytes).keys()).isCloseTo(count, withinPercentage(10));
    }
}
