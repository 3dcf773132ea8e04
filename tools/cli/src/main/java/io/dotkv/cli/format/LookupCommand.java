package io.dotkv.cli.format;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import picocli.CommandLine.Command;

/** A command that reads one key, which may have no value. */
@Command(
        exitCodeList = {
            ExitCode.LINE_OK,
            ExitCode.LINE_NOT_FOUND,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
public abstract class LookupCommand extends ConsoleCommand {}
