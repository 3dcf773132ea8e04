package io.dotkv.engine.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineStackTest {
    @Test
    void aCopyThatCannotBeFinishedIsRemovedAndTheOriginalStays(@TempDir Path data) throws IOException {
        Path lane = Files.createDirectories(data.resolve("engine/journal/0"));
        Path segment = Files.writeString(lane.resolve("1.journal"), "frames");
        Files.createSymbolicLink(lane.resolve("2.journal"), data.resolve("missing"));
        Path copy = data.resolve("copy");

        assertThatIOException().isThrownBy(() -> EngineStack.copyFiles(data.resolve("engine"), copy));

        assertThat(copy).doesNotExist();
        assertThat(segment).hasContent("frames");
    }
}
