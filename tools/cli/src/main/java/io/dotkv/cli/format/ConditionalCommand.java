package io.dotkv.cli.format;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import picocli.CommandLine.Command;

/** A command that changes something if a condition holds. */
@Command(
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE,
            ExitCode.LINE_UNKNOWN_OUTCOME,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL,
            ExitCode.LINE_CONDITION_FAILED
        })
public abstract class ConditionalCommand extends ConsoleCommand {}
