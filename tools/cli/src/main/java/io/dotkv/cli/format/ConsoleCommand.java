package io.dotkv.cli.format;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** A command at a console. A subclass that lists no exit codes has those of a read. */
@Command(
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
public abstract class ConsoleCommand implements Callable<Integer> {
    /** Where the command reads and writes. */
    protected final Console console;

    protected ConsoleCommand(Console console) {
        this.console = console;
    }
}
