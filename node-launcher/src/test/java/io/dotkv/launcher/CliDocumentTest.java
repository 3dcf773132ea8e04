package io.dotkv.launcher;

import static io.dotkv.launcher.Repository.all;
import static io.dotkv.launcher.Repository.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Compares {@code docs/reference/cli.md} with the program. */
class CliDocumentTest {
    /** Java itself ends with this code at SIGTERM. */
    private static final String TERMINATED = "143";

    private final List<CommandSpec> commands =
            leaves(Dotkv.commandLine(Console.ofProcess()).getCommandSpec()).toList();

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        return command.subcommands().isEmpty()
                ? Stream.of(command).filter(leaf -> !leaf.usageMessage().hidden())
                : command.subcommands().values().stream().flatMap(below -> leaves(below.getCommandSpec()));
    }

    /** The page writes the commands of a group as {@code role grant/revoke}. */
    private static Stream<String> expand(String entry) {
        int names = entry.lastIndexOf(' ') + 1;
        return Stream.of(entry.substring(names).split("/", -1))
                .map(name -> "dotkv " + entry.substring(0, names) + name);
    }

    @Test
    void thePageHasExactlyTheCommands() {
        assertThat(rows("cli.md", "commands").stream()
                        .flatMap(row -> all(Pattern.compile("`(.*?)`"), row.getFirst()).stream())
                        .flatMap(CliDocumentTest::expand))
                .containsExactlyInAnyOrderElementsOf(
                        commands.stream().map(CommandSpec::qualifiedName).toList());
    }

    @Test
    void thePageHasExactlyTheExitCodesOfTheProgramAndOfItsHelp() throws IllegalAccessException {
        Set<String> codes = new TreeSet<>(Set.of(TERMINATED));
        for (Field constant : ExitCode.class.getFields()) {
            if (constant.getType() == int.class) {
                codes.add(Integer.toString(constant.getInt(null)));
            }
        }
        for (CommandSpec command : commands) {
            String listed = command.usageMessage().exitCodeList().keySet().toString();
            codes.addAll(all(Pattern.compile("(\\d+)"), listed));
        }
        assertThat(rows("cli.md", "code").stream()
                        .flatMap(row -> Stream.of(row.getFirst().split(", ", -1))))
                .containsExactlyInAnyOrderElementsOf(codes);
    }
}
