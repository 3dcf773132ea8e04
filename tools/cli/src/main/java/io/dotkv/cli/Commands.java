package io.dotkv.cli;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.OutputLost;
import io.dotkv.cli.backup.BackupVerifyCommand;
import io.dotkv.cli.backup.RestoreCommand;
import io.dotkv.cli.context.ContextOption;
import io.dotkv.cli.node.TraceOption;
import io.dotkv.client.admin.backup.RowVerifier;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Makes commands at a console, and the command line of a program that has them. */
public final class Commands implements IFactory {
    private final Console console;
    private final RowVerifier rows;

    public Commands(Console console, RowVerifier rows) {
        this.console = console;
        this.rows = rows;
    }

    /** A program with these commands, whose failures become sentences and exit codes. */
    public CommandLine commandLine(Object program, List<Class<?>> commands) {
        TraceOption trace = new TraceOption();
        ContextOption context = new ContextOption();
        CommandLine line =
                new CommandLine(program, this).addMixin("context", context).addMixin("trace", trace);
        commands.forEach(line::addSubcommand);
        return line.setExecutionStrategy(parsed -> {
            context.apply(parsed, console);
            return trace.around(parsed, console, () -> execute(parsed));
        });
    }

    /** Applies to the commands that the line has by now. */
    public CommandLine configured(CommandLine line) {
        return line.setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(Duration.class, new DurationConverter())
                .setExecutionExceptionHandler(new Failures(console))
                .setParameterExceptionHandler(new Failures.OfUsage(console))
                .setOut(new PrintWriter(console.bytes(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
    }

    /** Refuses arguments that could not be parsed; the exit code. */
    public int refuse(String sentence, List<String> arguments) {
        return Failures.OfUsage.refuse(console, sentence, arguments);
    }

    /** Help is written outside of any command, where no handler of failures hears of an output that is lost. */
    private static int execute(ParseResult parsed) {
        try {
            return new RunLast().execute(parsed);
        } catch (OutputLost told) {
            return ExitCode.OUTPUT_LOST;
        }
    }

    @Override
    public <T> T create(Class<T> type) throws Exception {
        T made = type == RestoreCommand.class || type == BackupVerifyCommand.class
                ? type.getConstructor(RowVerifier.class).newInstance(rows)
                : CommandLine.defaultFactory().create(type);
        if (made instanceof ConsoleCommand command) {
            command.setConsole(console);
        }
        return made;
    }
}
