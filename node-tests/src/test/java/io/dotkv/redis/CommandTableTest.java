package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tables of commands in the reference against what a node offers. */
@ExtendWith(SharedNode.class)
@Tag("integration")
final class CommandTableTest {

    /** In a first cell, what follows these words up to a semicolon are options or subcommands. */
    private static final String OPTIONS = "\\b(with|the options?) [^;]*";

    @Test
    void theReferenceListsExactlyTheCommandsOfThePort() throws IOException {
        Set<String> listed = new TreeSet<>();
        boolean isInTable = false;
        for (String line : Files.readAllLines(Path.of("../docs/reference/redis-commands.md"))) {
            isInTable = line.startsWith("| commands |") || (isInTable && line.startsWith("|"));
            if (isInTable) {
                Pattern.compile("`([A-Z_]+)[^`]*`")
                        .matcher(line.substring(1, line.indexOf('|', 1)).replaceAll(OPTIONS, ""))
                        .results()
                        .forEach(name -> listed.add(name.group(1).toLowerCase(Locale.ROOT)));
            }
        }
        try (RespClient client = SharedNode.redis()) {
            List<?> offered = (List<?>) Objects.requireNonNull(client.call("COMMAND", "LIST"));
            assertThat(listed)
                    .as("rows for commands that the port lacks")
                    .filteredOn(name -> !offered.contains(name))
                    .isEmpty();
            assertThat(offered)
                    .as("commands without a row")
                    .filteredOn(name -> !listed.contains(name.toString()))
                    .isEmpty();
        }
    }
}
