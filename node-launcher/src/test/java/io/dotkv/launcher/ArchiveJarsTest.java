package io.dotkv.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveJarsTest {
    @Test
    void aCopyIsUncompressedAndLacksTheUnusedEntries(@TempDir Path folder) throws IOException {
        Path jar = folder.resolve("all.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (String name : List.of(
                    "A.class",
                    "librocksdbjni-linux64.so",
                    "librocksdbjni-linux64-musl.so",
                    "libluajit64.so",
                    "luajit64.dll")) {
                out.putNextEntry(new ZipEntry(name));
                out.write(name.repeat(9).getBytes(UTF_8));
            }
        }
        Path copy = folder.resolve("copy.jar");
        ArchiveJars.copy(jar, copy, Pattern.compile(".*-musl\\.so|luajit.*"));
        try (ZipFile copied = new ZipFile(copy.toFile())) {
            assertThat(copied.stream().map(ZipEntry::getName))
                    .containsExactly("A.class", "librocksdbjni-linux64.so", "libluajit64.so");
            assertThat(copied.stream().map(ZipEntry::getMethod)).containsOnly(ZipEntry.STORED);
            assertThat(copied.getInputStream(copied.getEntry("A.class"))).hasContent("A.class".repeat(9));
        }
    }
}
