package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.launcher.Run;
import io.dotkv.proto.backup.v1.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are wrong although their checksums are right. */
class BackupStoreTest {
    private final Path folder;
    private final Path backup;

    BackupStoreTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.backup = Files.createDirectory(folder.resolve("backup-000001"));
    }

    private void writeRows(String hex) throws IOException {
        Path file = backup.resolve(BackupStore.partitionFile(0));
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(HexFormat.of().parseHex(hex));
        }
        BackupManifest.Builder manifest = BackupManifest.newBuilder().setFormat(BackupStore.FORMAT);
        manifest.getSourceBuilder().setPartitions(1);
        manifest.addPartitionsBuilder()
                .setSha256(Hashing.sha256().hashBytes(Files.readAllBytes(file)).toString());
        writeManifest(JsonFormat.printer().print(manifest));
    }

    private void writeManifest(String json) throws IOException {
        Files.writeString(backup.resolve(BackupStore.MANIFEST), json);
        Files.writeString(backup.resolve(BackupStore.CHECKSUM), BackupStore.checksumOf(json));
    }

    private static void assertRefused(Path path, String why) {
        for (Run run : List.of(
                Run.of("backup", "verify", path.toString()),
                Run.of("restore", path.toString(), "-e", "localhost:1", "--retry-for", "1ms"))) {
            assertThat(run.err()).contains(why);
            assertThat(run.exitCode()).isEqualTo(6);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "8080808002,64 MiB",
        "ffffffff0f,64 MiB",
        "050a,cannot be decoded",
        "0107,cannot be decoded",
        "060a01610a0162,two keys",
        "050a01611200,not valid",
        "030a0162030a0161,do not ascend"
    })
    void badRowsAreRefusedBeforeAnyCall(String hex, String why) throws IOException {
        writeRows(hex);
        assertRefused(folder, why);
    }

    @Test
    void aBadManifestIsRefused() throws IOException {
        writeManifest("[");
        assertRefused(folder, "cannot be decoded");
        try (RandomAccessFile file =
                new RandomAccessFile(backup.resolve(BackupStore.MANIFEST).toFile(), "rw")) {
            file.setLength(65 << 20);
        }
        assertRefused(folder, "64 MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r\n", "\r", " \n\n"})
    void theTextFilesMayHaveOtherLineEnds(String end) throws IOException {
        String json = "{\"format\":1,\"id\":\"mine\"}";
        String checksum = BackupStore.checksumOf(json + "\n").strip();
        Files.writeString(backup.resolve(BackupStore.MANIFEST), json + end);
        Files.writeString(backup.resolve(BackupStore.CHECKSUM), checksum + end);
        assertThat(BackupStore.open(folder).backup(1).id()).isEqualTo("mine");

        Files.writeString(backup.resolve(BackupStore.MANIFEST), json.replace("mine", "nine") + end);
        assertRefused(folder, "its checksum is wrong");
        Files.writeString(backup.resolve(BackupStore.CHECKSUM), end);
        assertRefused(folder, "holds no checksum");
    }

    @Test
    void theFolderOfOneBackupIsRecognized() throws IOException {
        writeRows("");
        assertRefused(backup, "Name the folder that contains it");
    }

    @Test
    void aNewerBackupWithoutManifestIsReported() throws IOException {
        writeRows("");
        Files.createDirectory(folder.resolve("backup-000002"));

        assertThat(Run.of("backup", "verify", folder.toString()).err())
                .contains("backup 2 is incomplete", "backup 1 is intact");
    }
}
