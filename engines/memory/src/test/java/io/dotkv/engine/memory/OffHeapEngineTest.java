package io.dotkv.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffHeapEngineTest extends EngineContract {
    private static final int MIB = 1 << 20;
    private static final byte[] ROW = {0, 1, 1, 'k'};
    private static final byte[] LOG_RECORD = {0, 1, 2, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1};

    private final Path storage;
    private final List<Engine> opened = new ArrayList<>();

    OffHeapEngineTest(@TempDir Path storage) {
        this.storage = storage;
    }

    @Override
    protected Engine open() {
        EngineSettings settings =
                new EngineSettings(storage.resolve("memory"), 8 * MIB, MIB, EngineSettings.Compression.NONE);
        try {
            opened.add(new MemoryProvider().open(settings.withShards(2)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return opened.getLast();
    }

    @AfterEach
    void closeAll() {
        opened.forEach(Engine::close);
    }

    @Test
    void aPlannedStopKeepsRowsAndEvents() {
        List<String> saved = save();
        for (int start = 0; start < 2; start++) {
            try (Engine engine = open()) {
                assertThat(all(engine)).isEqualTo(saved).hasSize(2);
            }
        }
    }

    @Test
    void whatWasLoadedIsNotLoadedAgainAfterAKill() throws IOException {
        save();
        byte[] dump = Files.readAllBytes(dump());
        Engine running = open();

        assertThat(dump()).doesNotExist();
        Files.write(dump(), dump);
        assertThat(new Dump(storage.resolve("memory"), storage.resolve("memory.data")).isValid())
                .isFalse();
        assertThat(running.get(ROW)).isNotNull();
    }

    @Test
    void aStopThatEndsBeforeItsMarkerLeavesNothing() throws IOException {
        save();
        new DurableFile(storage.resolve("memory"), 1).write(new byte[0]);

        assertThat(all(open())).isEmpty();
        try (Stream<Path> files = Files.walk(storage)) {
            assertThat(files.filter(Files::isRegularFile).map(file -> String.valueOf(file.getFileName())))
                    .containsExactlyInAnyOrder("memory", "engine.lock");
        }
    }

    @Test
    void aTornDamagedOrMissingDumpIsNotLoaded() throws IOException {
        for (Damage damage : List.<Damage>of(
                () -> Files.write(dump(), Arrays.copyOf(Files.readAllBytes(dump()), 5000)),
                () -> flip(dump()),
                () -> flip(storage.resolve("memory")),
                () -> Files.delete(dump()))) {
            save();
            damage.run();
            try (Engine engine = open()) {
                assertThat(all(engine)).isEmpty();
            }
        }
    }

    @Test
    void aCopyOfADumpIsNotLoaded() throws IOException {
        save();
        Path marker = storage.resolve("memory");
        Files.move(Files.copy(marker, storage.resolve("copy")), marker, StandardCopyOption.REPLACE_EXISTING);

        assertThat(all(open())).isEmpty();
    }

    @Test
    void nothingIsSavedWhenACheckpointHasFailed() {
        Engine engine = open();
        write(engine, batch -> batch.put(ROW, value("before")));
        write(engine, batch -> batch.put(Arrays.copyOf(ROW, Records.MAX_KEY_BYTES + 1), value("cannot be put")));

        assertThatThrownBy(engine::close).isInstanceOf(EngineException.class);
        assertThat(dump()).doesNotExist();
    }

    @Test
    void aCloseFailsWhenTheDumpCannotBeWritten() throws IOException {
        Engine engine = filled("a");
        Files.createDirectory(dump());

        assertThatThrownBy(engine::close).isInstanceOf(EngineException.class).hasMessageContaining("start empty");
    }

    @Test
    void aSecondOpeningIsRefusedWhileItRuns() {
        Engine first = filled("a");
        assertThatThrownBy(this::open).isInstanceOf(EngineException.class).hasMessageContaining("another process");
        assertThat(all(first)).containsExactly("a=a");
    }

    @Test
    void aFullEngineSaysWhatToDoAndHasRoomSoonAfterAFewDeletes() {
        Engine engine = open();
        int count = 0;
        while (!engine.room().isFull()) {
            byte[] key = key("key " + count++);
            write(engine, batch -> batch.put(key, new byte[100_000]));
        }
        assertThat(engine.whyFull()).contains("are used up", "--memory-mib");

        for (int number = 0; number < 30; number++) {
            byte[] key = key("key " + number);
            write(engine, batch -> batch.delete(key));
        }
        Until.isTrue("there is room", () -> engine.whyFull() == null);
    }

    private interface Damage {
        void run() throws IOException;
    }

    private List<String> save() {
        try (Engine engine = open()) {
            write(engine, batch -> {
                batch.put(ROW, value("v".repeat(10_000)));
                batch.put(LOG_RECORD, value("k"));
            });
            return all(engine);
        }
    }

    private Path dump() {
        return storage.resolve("memory.data/dump");
    }

    private static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }
}
