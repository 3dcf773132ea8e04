package io.dotkv.cli.format;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import picocli.CommandLine.Command;

/** A command that changes something, and whose outcome may therefore be unknown. */
@Command(
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE,
            ExitCode.LINE_UNKNOWN_OUTCOME,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
public abstract class WriteCommand extends ConsoleCommand {}
