package io.dotkv.cli.shell;

import io.dotkv.cli.api.Console;
import java.util.List;
import picocli.CommandLine;

/** The program of which the shell is a command. */
public interface CommandLines {
    /** A new command line with the commands that these arguments need; without arguments, with all. */
    CommandLine forArguments(Console console, List<String> arguments);
}
