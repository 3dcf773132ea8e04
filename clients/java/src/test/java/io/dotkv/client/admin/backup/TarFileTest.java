package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.ByteSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class TarFileTest {
    @Test
    void theTarProgramUnpacksAndPacksIt(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("a"), "x".repeat(512));
        Files.writeString(folder.resolve("b"), "y");
        try (OutputStream out = Files.newOutputStream(folder.resolve("own.tar"))) {
            TarFile.write(folder, List.of("a", "b"), out);
        }

        Process tar = new ProcessBuilder("sh", "-c", "mkdir d && tar -xf own.tar -C d && tar -cf other.tar -C d .")
                .directory(folder.toFile())
                .start();

        assertThat(tar.waitFor()).isZero();
        SortedMap<String, ByteSource> files = TarFile.read(folder.resolve("other.tar"));
        assertThat(files).containsOnlyKeys("a", "b");
        assertThat(ByteSource.concat(files.values()).read()).asString().isEqualTo("x".repeat(512) + "y");
    }

    @Test
    void aLargeFileHasItsSizeAndACutArchiveIsRefused(@TempDir Path folder) throws IOException {
        long size = 9L << 30;
        Path archive = Files.write(folder.resolve("sparse.tar"), TarFile.header("large", size, 0));
        assertThatThrownBy(() -> TarFile.read(archive)).hasMessageContaining("cut off");

        try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw")) {
            file.setLength(size + 3 * 512);
        }

        assertThat(TarFile.read(archive).firstEntry().getValue().size()).isEqualTo(size);
    }
}
