package io.dotkv.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @Test
    void itIsRotatedAndBoundedAndTellsWhatItDropped(@TempDir Path folder) throws IOException {

        try (AuditLog log = new AuditLog(folder.resolve("calls.jsonl"), 1000)) {
            for (int line = 0; line < 1000; line++) {
                log.write(new TreeMap<>(Map.of("line", line)));
            }
        }
        try (AuditLog log = new AuditLog(folder.resolve("calls.jsonl"), 1000)) {
            log.drop();
            log.write(new TreeMap<>());
        }
        assertThat(folder.toFile().listFiles()).hasSize(5).allMatch(file -> file.length() < 1100);
        assertThat(Files.readAllLines(folder.resolve("calls.jsonl")).getLast()).isEqualTo("{\"dropped\":1}");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void linesThatAFullDiskRefusesAreCountedInTheNextOne(@TempDir Path folder) throws IOException {
        Path file = Files.createSymbolicLink(folder.resolve("calls.jsonl"), Path.of("/dev/full"));
        try (AuditLog log = new AuditLog(file)) {
            log.write(new TreeMap<>());
            Until.isTrue(Duration.ofMinutes(1), "the line is dropped", () -> log.dropped() == 1);
            Files.delete(file);
            log.write(new TreeMap<>());
        }
        assertThat(file).hasContent("{\"dropped\":1}");
    }

    @Test
    void aLineThatWasCutOffDoesNotDamageTheNextOne(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("calls.jsonl"), "{}\n{\"ti");
        for (int start = 0; start < 2; start++) {
            try (AuditLog log = new AuditLog(file)) {
                log.write(new TreeMap<>());
            }
        }
        assertThat(Files.readAllLines(file)).containsExactly("{}", "{\"ti", "{}", "{}");
    }
}
