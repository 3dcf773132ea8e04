package io.dotkv.cli.api;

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
    /** Where the command reads and writes. Like its options, it is set before the command runs. */
    @SuppressWarnings("NullAway.Init")
    protected Console console;

    public final void setConsole(Console console) {
        this.console = console;
    }
}
