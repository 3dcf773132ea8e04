package io.dotkv.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorJournalTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<String> durable = new ArrayList<>();

    @Test
    void theWritesOfOneTurnShareABlockAndAreAcknowledgedAfterIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("journal");
        try (FloorJournal journal = new FloorJournal(file, 1, loop::add)) {
            append(journal, "one");
            append(journal, "two");
            assertThat(durable).isEmpty();
            runLoop();
            append(journal, "three");
            runLoop();
        }
        assertThat(durable).containsExactly("one", "two", "three");
        String written = Files.readString(file);
        assertThat(written.indexOf("onetwo")).isZero();
        assertThat(written.indexOf("three")).isEqualTo(FloorJournal.BLOCK_BYTES);
    }

    @Test
    void aWriteBeyondTheEndGoesOnAtTheStart(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("journal");
        try (FloorJournal journal = new FloorJournal(file, 1, loop::add)) {
            append(journal, "x".repeat(FloorJournal.BUFFER_BYTES) + "end");
            runLoop();
        }
        assertThat(durable.size()).isOne();
        assertThat(file).hasSize(FloorJournal.BUFFER_BYTES);
        assertThat(Files.readString(file).indexOf("end")).isZero();
    }

    @Test
    void anExistingFileIsNotOverwritten(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("mine"), "precious");
        assertThatThrownBy(() -> new FloorJournal(file, 1, loop::add).close())
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).hasContent("precious");
    }

    private void append(FloorJournal journal, String text) {
        journal.append(ByteString.copyFromUtf8(text), () -> durable.add(text));
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }
}
