package io.dotkv.cli;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.OutputLost;
import io.dotkv.cli.backup.BackupCommand;
import io.dotkv.cli.backup.BackupVerifyCommand;
import io.dotkv.cli.backup.RestoreCommand;
import io.dotkv.cli.cluster.ClusterCommand;
import io.dotkv.cli.cluster.ScrubCommand;
import io.dotkv.cli.collections.CollectionCommand;
import io.dotkv.cli.collections.HashCommand;
import io.dotkv.cli.collections.ListCommand;
import io.dotkv.cli.collections.SetCommand;
import io.dotkv.cli.collections.SortedSetCommand;
import io.dotkv.cli.context.ContextCommand;
import io.dotkv.cli.context.ContextOption;
import io.dotkv.cli.feed.HistoryCommand;
import io.dotkv.cli.feed.WatchCommand;
import io.dotkv.cli.keys.CombineCommand;
import io.dotkv.cli.keys.CountCommand;
import io.dotkv.cli.keys.DeleteCommand;
import io.dotkv.cli.keys.ExpireCommand;
import io.dotkv.cli.keys.ExplainCommand;
import io.dotkv.cli.keys.GetCommand;
import io.dotkv.cli.keys.PutCommand;
import io.dotkv.cli.keys.ReadCommand;
import io.dotkv.cli.keys.ScanCommand;
import io.dotkv.cli.keys.TtlCommand;
import io.dotkv.cli.keys.UpdateCommand;
import io.dotkv.cli.node.NodeConfigCommand;
import io.dotkv.cli.node.TraceOption;
import io.dotkv.cli.security.CertCommand;
import io.dotkv.cli.security.RoleCommand;
import io.dotkv.cli.security.SecurityCommand;
import io.dotkv.cli.security.TokenCommand;
import io.dotkv.cli.security.UserCommand;
import io.dotkv.cli.shell.ShellCommand;
import io.dotkv.cli.strict.LeaseCommand;
import io.dotkv.cli.strict.LockCommand;
import io.dotkv.cli.strict.NextCommand;
import io.dotkv.cli.strict.StrictCommand;
import io.dotkv.cli.transfer.DumpCommand;
import io.dotkv.cli.transfer.LoadCommand;
import io.dotkv.cli.transfer.redis.ImportCommand;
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
    /** The commands that call a cluster, in the order of the help. */
    public static final List<Class<?>> OF_CLIENTS = List.of(
            NodeConfigCommand.class,
            PutCommand.class,
            GetCommand.class,
            DeleteCommand.class,
            ScanCommand.class,
            CountCommand.class,
            ExplainCommand.class,
            UpdateCommand.class,
            ReadCommand.class,
            CombineCommand.class,
            SetCommand.class,
            HashCommand.class,
            SortedSetCommand.class,
            ListCommand.class,
            CollectionCommand.class,
            TtlCommand.class,
            ExpireCommand.Change.class,
            ExpireCommand.Remove.class,
            WatchCommand.class,
            HistoryCommand.class,
            StrictCommand.class,
            NextCommand.class,
            LockCommand.class,
            LeaseCommand.class,
            ClusterCommand.class,
            CertCommand.class,
            SecurityCommand.class,
            UserCommand.class,
            RoleCommand.class,
            TokenCommand.class,
            LoadCommand.class,
            DumpCommand.class,
            ImportCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            ScrubCommand.class,
            ContextCommand.class,
            ShellCommand.class);

    private final Console console;
    private final RowVerifier rows;

    public Commands(Console console, RowVerifier rows) {
        this.console = console;
        this.rows = rows;
    }

    /** Whether all of these commands usually call a node. */
    public static boolean callNodes(List<Class<?>> commands) {
        return OF_CLIENTS.containsAll(commands)
                && !commands.contains(CertCommand.class)
                && !commands.contains(ContextCommand.class);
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
