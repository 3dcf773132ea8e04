package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.launcher.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Compares {@code docs/reference/options.md} with {@code dotkv node}. */
class OptionsDocumentTest {
    private static final Pattern DEFAULT_IN_HELP = Pattern.compile("Default: (.*?)\\.(?: |$)");

    private final CommandSpec node = new CommandLine(new NodeCommand()).getCommandSpec();

    /** @param isValue whether the default is a value of the option, and not a description */
    record Listed(String name, String variable, String byDefault, boolean isValue) {}

    static Stream<Listed> listed() {
        return Repository.rows("options.md", "option").stream().map(cells -> {
            List<String> plain =
                    cells.stream().map(cell -> cell.replace("`", "")).toList();
            return new Listed(
                    plain.get(0), plain.get(1), plain.get(2), cells.get(2).matches("`[^`]*`"));
        });
    }

    static Stream<Listed> withValue() {
        return listed().filter(Listed::isValue);
    }

    private static NodeSettings settings(String... options) {
        NodeCommand command = new NodeCommand();
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(options);
        return command.settings();
    }

    @Test
    void thePageHasExactlyTheOptions() {
        assertThat(listed().map(Listed::name))
                .containsExactlyInAnyOrderElementsOf(node.options().stream()
                        .filter(option -> !option.hidden())
                        .map(OptionSpec::longestName)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("listed")
    void anOptionIsReadFromItsVariable(Listed row) {
        assertThat(new EnvironmentDefaults(Map.of(row.variable(), "given")).defaultValue(node.findOption(row.name())))
                .isEqualTo("given");
    }

    @ParameterizedTest
    @MethodSource("listed")
    void theDefaultIsThatOfTheHelp(Listed row) {
        OptionSpec option = node.findOption(row.name());
        Matcher stated = DEFAULT_IN_HELP.matcher(String.join(" ", option.description()));
        String otherwise = option.type() == boolean.class ? "off" : "–";
        assertThat(row.byDefault()).isEqualTo(stated.find() ? stated.group(1) : otherwise);
    }

    /** The help can be wrong too: some options get their default only when the settings are made. */
    @ParameterizedTest
    @MethodSource("withValue")
    void givingTheDefaultChangesNoSetting(Listed row) {
        assertThat(settings(row.name(), row.byDefault()))
                .usingRecursiveComparison()
                .withEqualsForType((a, b) -> a.normalize().equals(b.normalize()), Path.class)
                .isEqualTo(settings());
    }
}
