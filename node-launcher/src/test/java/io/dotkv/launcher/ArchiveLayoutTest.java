package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the start script takes from a distribution that {@code make dist} has completed. */
@Tag("integration")
class ArchiveLayoutTest {
    @TempDir
    private Path folder;

    @Test
    void theJavaOfTheDistributionWinsOverThatOfTheEnvironment() throws Exception {
        Distribution program = Distribution.in(folder);
        program.script("dist/jre/release", "JAVA_VERSION=\"25.0.1\"\n");
        program.script("dist/jre/bin/java", "#!/bin/sh\necho own\n");
        assertThat(program.run("dotkv version").out()).isEqualTo("own\n");
    }

    @Test
    void theVersionNamesTheCommit() throws Exception {
        Distribution program = Distribution.in(folder);
        Files.writeString(folder.resolve("dist/COMMIT"), "0123abcd\n");
        assertThat(program.run("dotkv version").out()).startsWith("dotkv ").endsWith(" (commit 0123abcd)\n");
    }
}
