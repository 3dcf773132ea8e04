package io.dotkv.storage.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.rocksdb.RocksProvider;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.CountingView;
import io.dotkv.storage.simulated.HeapEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares scans with a sorted set, on both engines. */
@Tag("integration")
class RowFinderModelTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final List<String> STEMS = List.of("", "61", "ff", "ff00646b76", "ff00646b7600");
    private static final List<String> LETTERS = List.of("", "00", "01", "61", "ff");

    private final RandomSource random = new SeededRandom(1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scansMatchTheModel(boolean onDisk, @TempDir Path folder) {
        try (Engine engine =
                onDisk ? new RocksProvider().open(EngineSettings.in(folder.resolve("db"))) : new HeapEngine()) {
            List<List<Key>> partitions = List.of(keys(60), keys(0), keys(3), keys(200));
            for (int number = 0; number < partitions.size(); number++) {
                put(engine, number, partitions.get(number));
            }
            for (int round = 0; round < 5000; round++) {
                int number = random.nextInt(partitions.size());
                Bytes after = maybe();
                Bytes prefix = maybe();
                ScanRange range = new ScanRange(maybe(), maybe(), random.nextInt(2) == 0);
                assertThat(walk(engine, number, after, prefix, range))
                        .as("after %s, prefix %s, %s", after, prefix, range)
                        .isEqualTo(expected(partitions.get(number), after, prefix, range));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWalkTakesNoStepAmongTheReservedKeys(boolean isReverse) {
        Engine engine = new HeapEngine();
        List<Key> neighbours = List.of(key("ff00646b76"), key("ff00646b7601"));
        List<Key> reserved = IntStream.range(0, 500)
                .mapToObj(number -> key("ff00646b7600" + HEX.toHexDigits(number)))
                .toList();
        put(engine, 0, neighbours);
        put(engine, 0, reserved);
        CountingView view = new CountingView(engine);
        ScanRange range = new ScanRange(Bytes.EMPTY, Bytes.EMPTY, isReverse);

        assertThat(walk(view, 0, Bytes.EMPTY, Bytes.EMPTY, range)).hasSameElementsAs(neighbours);
        assertThat(view.steps()).isLessThanOrEqualTo(4);
        assertThat(walk(view, 0, Bytes.EMPTY, Key.RESERVED, range)).hasSameElementsAs(reserved);
    }

    private static List<Key> expected(List<Key> keys, Bytes after, Bytes prefix, ScanRange range) {
        int sign = range.isReverse() ? -1 : 1;
        return (range.isReverse() ? keys.reversed() : keys)
                .stream()
                        .filter(key -> key.bytes().startsWith(prefix))
                        .filter(key -> !key.isReserved() || prefix.startsWith(Key.RESERVED))
                        .filter(key -> key.bytes().compareTo(range.start()) >= 0)
                        .filter(key -> range.end().isEmpty() || key.bytes().compareTo(range.end()) < 0)
                        .filter(key ->
                                after.isEmpty() || Integer.signum(key.bytes().compareTo(after)) == sign)
                        .toList();
    }

    private static List<Key> walk(View view, int number, Bytes after, Bytes prefix, ScanRange range) {
        List<Key> found = new ArrayList<>();
        try (RowFinder finder = new RowFinder(view, new PartitionId(number), after, prefix, range)) {
            for (Key key = finder.next(); key != null; key = finder.next()) {
                assertThat(finder.encodedRow()).isEqualTo(key.bytes().array());
                found.add(key);
            }
        }
        return found;
    }

    private static void put(Engine engine, int partition, List<Key> keys) {
        EngineKeys places = new EngineKeys(new PartitionId(partition));
        Engine.Batch batch = new Engine.Batch();
        keys.forEach(key -> batch.put(places.row(key), key.bytes().array()));
        batch.put(places.replica(), new byte[1]);
        engine.write(batch, false);
    }

    private List<Key> keys(int count) {
        return Stream.generate(this::maybe)
                .filter(bytes -> !bytes.isEmpty())
                .limit(count)
                .map(Key::new)
                .distinct()
                .sorted()
                .toList();
    }

    private Bytes maybe() {
        return random.nextInt(2) == 0
                ? Bytes.EMPTY
                : Bytes.wrap(HEX.parseHex(any(STEMS) + any(LETTERS) + any(LETTERS)));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Key key(String hex) {
        return new Key(Bytes.wrap(HEX.parseHex(hex)));
    }
}
