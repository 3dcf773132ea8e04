package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import io.dotkv.engine.journal.EngineStack;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine of a node: journals, event files, row cache and RocksDB. A copy of its open files stands for a kill. */
@Tag("integration")
class RocksProviderTest extends EngineContract {
    private static final EngineKeys FIRST = new EngineKeys(new PartitionId(0));
    private static final EngineKeys SECOND = new EngineKeys(new PartitionId(1));
    private static final Actor ANN = new Actor(1, 1);

    @TempDir
    private Path folder;

    private final List<Engine> opened = new ArrayList<>();
    private final byte[] large = Samples.array(new SeededRandom(1), 300_000);

    @Override
    protected Engine open() {
        return open("engine");
    }

    private Engine open(String name) {
        opened.add(new RocksProvider().open(settings(name)));
        return opened.getLast();
    }

    private EngineSettings settings(String name) {
        return new EngineSettings(folder.resolve(name), 4 << 20, 4 << 20, EngineSettings.Compression.NONE);
    }

    @AfterEach
    void close() {
        opened.forEach(Engine::close);
    }

    /** The row and the log record of an event. */
    private static void put(Engine engine, EngineKeys keys, int counter, byte[] value) {
        write(engine, true, batch -> {
            batch.put(keys.row(Key.of("key " + counter)), value);
            batch.put(keys.log(ANN, counter), value("key " + counter));
        });
    }

    private static void addReplicas(Engine engine) {
        write(engine, true, batch -> List.of(FIRST, SECOND).forEach(keys -> batch.put(keys.replica(), value("id"))));
    }

    private static List<String> contentOf(Engine engine, EngineKeys keys) {
        List<String> kinds = new ArrayList<>();
        try (var cursor = engine.scan(keys.start(), keys.end())) {
            while (cursor.next()) {
                kinds.add(List.of("", "row", "log", "", "", "", "mark", "id").get(cursor.key()[2]));
            }
        }
        return kinds;
    }

    @Test
    void aLargeCheckpointIsOneFileAndGoesPastTheLogOfRocksDb() throws IOException {
        Engine engine = open();
        put(engine, FIRST, 1, large);
        write(engine, batch -> batch.deleteRange(FIRST.duplicates(0), FIRST.duplicates(5)));
        engine.close();

        assertThat(sizesOf(".sst")).filteredOn(size -> size > large.length).hasSize(1);
        assertThat(sizesOf(".log")).allMatch(size -> size < 1000);
        assertThat(sizesOf(".tmp")).isEmpty();
        assertThat(open().get(FIRST.row(Key.of("key 1")))).isEqualTo(large);
    }

    @Test
    void aLargeCheckpointDeletesTheRangesThatHaveSomething() {
        Engine engine = open();
        put(engine, FIRST, 1, large);
        addReplicas(engine);
        write(engine, batch -> batch.deleteRange(FIRST.start(), FIRST.end()));
        put(engine, FIRST, 2, large);
        engine.close();

        assertThat(contentOf(open(), FIRST)).containsExactly("row", "log");
    }

    @Test
    void aDamagedDatabaseTakesCheckpointsAndItsRebuildKeepsTheJournalOfTheWholePartitionsOnly() throws IOException {
        Engine engine = open();
        addReplicas(engine);
        put(engine, FIRST, 1, new byte[5_000]);
        put(engine, FIRST, 2, large);
        put(engine, FIRST, 3, new byte[5_000]);
        put(engine, SECOND, 1, new byte[5_000]);
        engine.close();
        for (Path table : filesOf(".sst")) {
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 2] ^= (byte) (bytes.length > large.length ? 1 : 0);
            Files.write(table, bytes);
        }

        Engine damaged = open();
        assertThatThrownBy(() -> damaged.get(FIRST.row(Key.of("key 2")))).isInstanceOf(DamagedDataException.class);
        put(damaged, SECOND, 2, large);
        addReplicas(damaged);
        put(damaged, FIRST, 4, value("only in the journal"));
        put(damaged, SECOND, 3, value("only in the journal"));
        copy("engine", "killed");
        copy("engine.unreadable", "killed.unreadable");

        Engine rebuilt = open("killed");
        copy("killed", "killed again");
        copy("killed", "rebuilt twice");
        copy("engine.unreadable", "rebuilt twice.unreadable");
        for (Engine each : List.of(rebuilt, open("killed again"), open("rebuilt twice"))) {
            assertThat(each.isDamaged()).isFalse();
            assertThat(contentOf(each, FIRST)).containsExactly("mark");
            assertThat(each.get(FIRST.catchingUp())).isEqualTo(RebuildKeys.leftOut());
            assertThat(contentOf(each, SECOND)).containsExactly("row", "row", "row", "log", "log", "log", "id");
        }
    }

    @Test
    void theCopyThatItKeepsIsWhole() {
        Engine engine = open();
        addReplicas(engine);
        put(engine, FIRST, 1, value("apples"));
        assertThat(engine.keepCopy(CopyReason.OUTDATED)).contains("engine-of-the-past");
        write(engine, true, batch -> batch.deleteRange(FIRST.start(), FIRST.end()));
        engine.close();

        assertThat(contentOf(open("engine-of-the-past"), FIRST)).containsExactly("row", "log", "id");
    }

    @Test
    void eachLossOfEventFilesKeepsItsOwnCopyOfTheRows() throws IOException {
        for (int loss = 1; loss <= 2; loss++) {
            try (Engine engine = open()) {
                addReplicas(engine);
                put(engine, FIRST, loss, value("apples"));
            }
            for (Path file : MoreFiles.listFiles(folder.resolve("engine/events"))) {
                Files.delete(file);
            }
            open().close();

            Path copy = folder.resolve("engine.damaged-" + loss);
            try (Engine kept = RocksEngine.open(EngineSettings.in(copy))) {
                assertThat(kept.get(FIRST.row(Key.of("key " + loss)))).isEqualTo(value("apples"));
            }
        }
    }

    @Test
    void dataInTheLogOfAnEarlierReleaseIsTakenOverByAStartAndNotByALook() throws IOException {
        try (Engine earlier = RocksEngine.open(settings("running"))) {
            addReplicas(earlier);
            put(earlier, FIRST, 1, value("apples"));
            copy("running", "engine");
            copy("running", "looked at");
        }

        try (Engine seen =
                new RocksProvider().openExisting(folder.resolve("looked at")).orElseThrow()) {
            assertThat(contentOf(seen, FIRST)).containsExactly("row", "log", "id");
        }
        assertThat(EngineStack.isIn(folder.resolve("looked at"))).isFalse();

        put(open(), FIRST, 2, value("pears"));
        copy("engine", "killed");
        try (Engine seen =
                new RocksProvider().openExisting(folder.resolve("killed")).orElseThrow()) {
            assertThat(contentOf(seen, FIRST)).containsExactly("row", "row", "log", "log", "id");
        }
    }

    private List<Path> filesOf(String ending) throws IOException {
        return MoreFiles.listFiles(folder.resolve("engine")).stream()
                .filter(file -> file.toString().endsWith(ending))
                .toList();
    }

    private List<Long> sizesOf(String ending) throws IOException {
        return filesOf(ending).stream().map(file -> file.toFile().length()).toList();
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
            }
        }
    }
}
