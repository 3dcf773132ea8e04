package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.cli.arguments.OptionsFile;
import io.dotkv.launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** No node is started here. */
class DemoOptionTest {
    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void writeLink() throws IOException {
        Files.writeString(folder.resolve("link"), "pid 7\nport 1\nsecret 00\ncut-off\n");
        Files.writeString(folder.resolve("other"), "pid 7\n");
    }

    private String[] words(String line) {
        return line.replace("~", folder.toString()).split(" ", -1);
    }

    private NodeSettings settings(String options) {
        NodeCommand node = new NodeCommand();
        new CommandLine(node)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(new EnvironmentDefaults(Map.of("DOTKV_DEMO_LINK", folder + "/link")))
                .parseArgs(words("--data ~/data " + options));
        return node.settings();
    }

    @Test
    void theCommandLineGivesItAndTheEnvironmentDoesNot() {
        assertThat(settings("--parent-pid 7 --demo-link ~/link").demo()).contains(folder.resolve("link"));
        assertThat(settings("--parent-pid 7").demo()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--demo-link ~/link, needs the --parent-pid",
        "--demo-link ~/link --parent-pid 8, needs the --parent-pid",
        "--demo-link ~/link --parent-pid 7 --listen 0.0.0.0:3001 --insecure, loopback",
        "--demo-link ~/other --parent-pid 7, not the file of a running demo",
        "--demo-link ~/missing --parent-pid 7, not the file of a running demo"
    })
    void aNodeThatIsNotOfADemoIsRefused(String options, String cause) {
        assertThatThrownBy(() -> settings(options)).hasMessageContaining(cause);
    }

    @Test
    void aNodeWithCertificatesIsRefused() {
        assertThat(Run.of(words("cert create-ca ~/ca --cluster shop")).exitCode())
                .isZero();
        assertThat(Run.of(words("cert create-node n1 --ca ~/ca --host localhost --out ~/n1"))
                        .exitCode())
                .isZero();
        assertThatThrownBy(() -> settings("--demo-link ~/link --parent-pid 7 --certs ~/n1"))
                .hasMessageContaining("without --certs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--demo-link x", "--demo-link=x", "demo-link = x", "DOTKV_DEMO_LINK=x"})
    void aFileOfOptionsCannotHaveIt(String line) throws IOException {
        Path file = Files.writeString(folder.resolve("options"), line);
        assertThatThrownBy(() ->
                        OptionsFile.expand(List.of("@" + file), new CommandLine(new NodeCommand()).getCommandSpec()))
                .hasMessageContaining("--demo-link cannot stand in a file of options");
    }
}
