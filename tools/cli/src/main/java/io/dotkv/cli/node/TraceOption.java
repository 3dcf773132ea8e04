package io.dotkv.cli.node;

import io.dotkv.cli.api.CommandTraces;
import io.dotkv.cli.api.Console;
import java.util.function.IntSupplier;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code dotkv --trace}: prints the spans of each call of a command as a tree. */
public final class TraceOption {
    @Option(
            names = "--trace",
            description = "Print to standard error where the calls of the command spent their time: "
                    + "dotkv --trace put KEY VALUE.")
    private boolean isOn;

    /** Runs a command, and prints its traces also if it fails; its exit code. */
    public int around(ParseResult parsed, Console console, IntSupplier command) {
        if (!isOn) {
            return command.getAsInt();
        }
        if (parsed.asCommandLineList().getLast().getCommandSpec().findOption("--endpoint") == null) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "--trace is for commands that call a node, such as put and get");
        }
        CommandTraces traces = new CommandTraces();
        try {
            int exitCode = ScopedValue.where(CommandTraces.CURRENT, traces).call(command::getAsInt);
            if (traces.count() == 0) {
                console.say("Nothing was traced: --trace covers single calls, and no streams or bulk loads.");
            }
            return exitCode;
        } finally {
            traces.sent().forEach(trace -> TracePrinter.print(trace, console));
            if (traces.count() > CommandTraces.MAX_CALLS) {
                console.say(
                        "Only the first " + CommandTraces.MAX_CALLS + " of " + traces.count() + " calls were traced.");
            }
        }
    }
}
