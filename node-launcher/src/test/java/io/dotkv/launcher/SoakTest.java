package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script behind {@code make soak}, with stages that only note that they have run. */
@EnabledOnOs(OS.LINUX)
class SoakTest {
    @TempDir
    private Path checkout;

    private record Outcome(int code, String printed, List<String> ran) {}

    @BeforeEach
    void makeACheckout() throws IOException {
        Path scripts = Files.createDirectories(checkout.resolve(".ci/soak"));
        Files.copy(Repository.ROOT.resolve(".ci/soak/run"), scripts.resolve("run"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(scripts.resolve("stages"), """
                stage_first() { # passes
                  echo first >>ran
                }
                stage_second() { # fails until it is mended
                  echo second >>ran; [ -e mended ]
                }
                stage_third() { # starts another soak
                  echo third >>ran; .ci/soak/run first 2>refusal || true
                }
                """);
        commit("0a1b2c3d");
    }

    private void commit(String name) throws IOException {
        Path script = Files.createDirectories(checkout.resolve("packaging")).resolve("commit");
        Files.writeString(script, "#!/bin/sh\necho " + name);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private Outcome soak(String scale) throws IOException, InterruptedException {
        Path ran = Files.writeString(checkout.resolve("ran"), "");
        ProcessBuilder command = new ProcessBuilder("bash", ".ci/soak/run")
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        command.environment().put("SCALE", scale);
        Process process = command.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), printed, Files.readAllLines(ran));
    }

    @Test
    void itGoesOnAfterAFailureAndThenRunsOnlyWhatHasNotPassed() throws Exception {
        Outcome failed = soak("1");
        assertThat(failed.code()).isEqualTo(1);
        assertThat(failed.printed()).containsPattern("FAILED +\\d+ s  second");
        assertThat(failed.ran()).containsExactly("first", "second", "third");

        Files.createFile(checkout.resolve("mended"));
        Outcome resumed = soak("1");
        assertThat(resumed.code()).isZero();
        assertThat(resumed.ran()).containsExactly("second");
    }

    @Test
    void aResultHoldsForOneCommitAndOneScale() throws Exception {
        soak("1");
        assertThat(soak("10").ran()).contains("first");
        commit("4e5f6a7b");
        assertThat(soak("1").ran()).contains("first");
        commit("4e5f6a7b-dirty");
        soak("1");
        assertThat(soak("1").ran()).contains("first");
    }

    @Test
    void aSecondSoakInTheSameCheckoutAndAWrongScaleAreRefused() throws Exception {
        soak("1");
        assertThat(checkout.resolve("refusal")).content().contains("Another soak runs");
        Outcome refused = soak("../many");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.ran()).isEmpty();
    }
}
