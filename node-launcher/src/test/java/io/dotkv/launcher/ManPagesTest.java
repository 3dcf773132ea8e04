package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.Console;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ManPagesTest {
    private static final Map<String, String> PAGES = ManPages.of(Dotkv.commandLine(Console.ofProcess()));

    @Test
    void everyCommandThatIsNotHiddenHasAPageWithoutPlaceholders() {
        assertThat(PAGES)
                .containsKeys("dotkv", "dotkv-put", "dotkv-cluster-status", "dotkv-cluster-recover")
                .doesNotContainKey("dotkv-bench-floor-node")
                .allSatisfy((name, page) -> assertThat(page)
                        .as(name)
                        .containsPattern("\\.SH NAME\n\\S+ \\\\- \\w")
                        .doesNotContain("${", "%n", "\n\n"));
    }

    @Test
    void aPageHasOptionsWithDefaultsExitCodesAndItsNeighbours() {
        assertThat(PAGES.get("dotkv-node")).contains("\\fB\\-\\-listen=HOST:PORT\\fR\n", "Default: localhost:3001.");
        assertThat(PAGES.get("dotkv-get")).contains(".SH EXIT STATUS", "\\fB1\\fR\nnot found");
        assertThat(PAGES.get("dotkv-cluster")).contains("\\fBdotkv\\fR(1)", "\\fBdotkv\\-cluster\\-status\\fR(1)");
    }

    @Test
    void textIsNeverARequestOfRoff() {
        CommandSpec command = CommandSpec.create().name("odd");
        command.usageMessage().description("Is odd.%n.so file%n'a' \\n µs");
        assertThat(ManPages.of(new CommandLine(command)).get("odd"))
                .contains("Is odd.\n.br\n\\&.so file\n.br\n\\(aqa\\(aq \\en \\[u00B5]s\n");
    }
}
