package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@ExtendWith(SharedNode.class)
class BackupStreamTest {
    private static final String PREFIX = UUID.randomUUID() + "/";
    private static final int KEYS = 40;
    private ByteString stream = ByteString.EMPTY;

    private static Run online(ByteString in, String line) {
        return Run.withInput(in, (line + " -t 1m -e " + SharedNode.endpoint()).split(" ", -1));
    }

    private static String valueOf(int key) {
        return Integer.toString(key).repeat(key % 10 == 0 ? 200_000 : 1);
    }

    @BeforeEach
    void backUp() {
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1))) {
            IntStream.range(0, KEYS).forEach(key -> db.keys().put(PREFIX + key, valueOf(key)));
        }
        Run created = online(ByteString.EMPTY, "backup create -");
        assertThat(created.exitCode()).as(created.err()).isZero();
        stream = created.bytes();
    }

    @Test
    void aStreamIsVerifiedShownAndRestoredFromStandardInputOrAFile(@TempDir Path folder) throws IOException {
        String file =
                Files.write(folder.resolve("stream"), stream.toByteArray()).toString();

        assertThat(Run.withInput(stream, "backup", "verify", "-").err()).contains("is intact");
        assertThat(Run.of("backup", "show", file).out()).containsPattern("instant +20");
        assertThat(Run.of("backup", "list", file).err()).contains("is a backup stream");
        assertThat(online(stream, "restore - -o raw --prefix " + PREFIX + " --into " + PREFIX + "copy/")
                        .out()
                        .strip())
                .isEqualTo(Integer.toString(KEYS));

        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            IntStream.range(0, KEYS)
                    .forEach(key -> assertThat(
                                    db.keys().get(PREFIX + "copy/" + key).values())
                            .containsExactly(valueOf(key)));
        }
    }

    @Test
    void eachCutChangedByteAndAdditionIsNoticed() {
        SplittableRandom random = new SplittableRandom(1);
        IntStream.concat(
                        IntStream.of(0, 5, 22, 24, stream.size() - 33, stream.size() - 1),
                        random.ints(20, 0, stream.size()))
                .forEach(at -> {
                    byte[] changed = stream.toByteArray();
                    changed[at] ^= 1;
                    assertRefused(stream.substring(0, at));
                    assertRefused(ByteString.copyFrom(changed));
                });
        assertRefused(stream.concat(ByteString.copyFromUtf8("\n")));
        assertThat(Run.withInput(stream.substring(0, 3_000), "backup", "verify", "-"))
                .matches(run -> run.exitCode() == 6 && run.err().contains("cut off after byte 3000"));
    }

    private static void assertRefused(ByteString damaged) {
        assertThatThrownBy(() -> BackupStream.open(damaged.newInput()).verify(RowVerifier.NONE, BackupListener.NONE))
                .isInstanceOf(BackupException.class);
    }

    @Test
    void whatAStreamCannotDoIsRefusedBeforeAnythingIsWritten() {
        assertThat(List.of(
                        online(ByteString.EMPTY, "backup create - --incremental"),
                        online(ByteString.EMPTY, "backup create - --resume"),
                        online(stream, "restore - --backup 2"),
                        Run.atTerminal("", "backup", "create", "-"),
                        Run.atTerminal("", "backup", "verify", "-")))
                .allMatch(run -> run.exitCode() == 2 && run.bytes().isEmpty());
    }

    @Test
    void aBackupWithoutAnInstantSaysSo(@TempDir Path folder) {
        assertThat(online(ByteString.EMPTY, "backup create --no-instant " + folder)
                        .exitCode())
                .isZero();

        assertThat(Run.of("backup", "show", folder.toString()).out()).containsPattern("instant +none");
        assertThat(Run.of("backup", "show", "-o", "json", folder.toString()).out())
                .doesNotContain("instant");
    }
}
