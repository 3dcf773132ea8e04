package io.dotkv.launcher;

import io.dotkv.bench.BenchCommand;
import io.dotkv.bench.FloorNodeCommand;
import io.dotkv.cli.CombineCommand;
import io.dotkv.cli.CompletionCommand;
import io.dotkv.cli.CountCommand;
import io.dotkv.cli.DeleteCommand;
import io.dotkv.cli.ExpireCommand;
import io.dotkv.cli.ExplainCommand;
import io.dotkv.cli.Failures;
import io.dotkv.cli.GetCommand;
import io.dotkv.cli.PutCommand;
import io.dotkv.cli.ReadCommand;
import io.dotkv.cli.ScanCommand;
import io.dotkv.cli.ScrubCommand;
import io.dotkv.cli.TtlCommand;
import io.dotkv.cli.UpdateCommand;
import io.dotkv.cli.backup.BackupCommand;
import io.dotkv.cli.backup.RestoreCommand;
import io.dotkv.cli.cluster.ClusterCommand;
import io.dotkv.cli.cluster.ClusterConvergeCommand;
import io.dotkv.cli.cluster.ClusterLayoutCommand;
import io.dotkv.cli.cluster.ClusterLeaveCommand;
import io.dotkv.cli.cluster.ClusterMovesCommand;
import io.dotkv.cli.cluster.ClusterNodesCommand;
import io.dotkv.cli.cluster.ClusterPlanCommand;
import io.dotkv.cli.cluster.ClusterRebalanceCommand;
import io.dotkv.cli.cluster.ClusterRemoveCommand;
import io.dotkv.cli.cluster.ClusterReplicasCommand;
import io.dotkv.cli.cluster.ClusterSetCommand;
import io.dotkv.cli.cluster.ClusterStatusCommand;
import io.dotkv.cli.feed.HistoryCommand;
import io.dotkv.cli.feed.WatchCommand;
import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.ExitCode;
import io.dotkv.cli.format.UsageException;
import io.dotkv.cli.node.NodeConfigCommand;
import io.dotkv.cli.node.TraceOption;
import io.dotkv.cli.output.OutputLost;
import io.dotkv.cli.security.CertCommand;
import io.dotkv.cli.security.JoinTokenCommand;
import io.dotkv.cli.security.RoleCommand;
import io.dotkv.cli.security.SecurityCommand;
import io.dotkv.cli.security.TokenCommand;
import io.dotkv.cli.security.UserCommand;
import io.dotkv.cli.strict.LeaseCommand;
import io.dotkv.cli.strict.LockCommand;
import io.dotkv.cli.strict.NextCommand;
import io.dotkv.cli.strict.StrictCommand;
import io.dotkv.cli.transfer.DumpCommand;
import io.dotkv.cli.transfer.LoadCommand;
import io.dotkv.launcher.demo.DemoCommand;
import io.dotkv.launcher.node.ClusterRecoverCommand;
import io.dotkv.launcher.node.EnvironmentDefaults;
import io.dotkv.launcher.node.HealthCommand;
import io.dotkv.launcher.node.NodeCommand;
import io.dotkv.launcher.node.OptionsFile;
import io.dotkv.launcher.simulate.SimulateCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** The {@code dotkv} program: the list of its commands. */
@Command(
        name = "dotkv",
        description = "A leaderless, replicated, partitioned key-value database.",
        versionProvider = Dotkv.Version.class,
        footer = "%nTry it:  dotkv demo  starts three nodes on this machine and says what to do with them.")
public final class Dotkv implements Runnable {
    private Dotkv() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT); // libraries format, too
        OneLog.install();
        System.exit(run(Console.ofProcess(), arguments));
    }

    /** Runs one command at a console; its exit code, which tells when what it wrote was lost. */
    static int run(Console console, String... arguments) {
        return console.end(runTyped(console, List.of(arguments)));
    }

    private static int runTyped(Console console, List<String> arguments) {
        CommandLine dotkv = commandLine(console);
        try {
            List<String> typed = Arguments.asTyped(arguments);
            // Keys and values may begin with @; a node has options only, and takes them from files.
            boolean isNode = !typed.isEmpty() && typed.getFirst().equals("node");
            dotkv.setExpandAtFiles(isNode);
            return dotkv.execute((isNode ? OptionsFile.expand(typed) : typed).toArray(String[]::new));
        } catch (Arguments.NotText | UsageException refused) {
            return Failures.OfUsage.refuse(console, String.valueOf(refused.getMessage()), arguments);
        }
    }

    /** The program with all of its commands, at a console. */
    static CommandLine commandLine(Console console) {
        CommandLine node = new CommandLine(new NodeCommand());
        node.setDefaultValueProvider(new EnvironmentDefaults(System.getenv()));
        node.setOverwrittenOptionsAllowed(true);
        TraceOption trace = new TraceOption();
        CommandLine dotkv = new CommandLine(new Dotkv())
                .addMixin("trace", trace)
                .addSubcommand(node)
                .addSubcommand(NodeConfigCommand.of(console))
                .addSubcommand(new PutCommand(console))
                .addSubcommand(new GetCommand(console))
                .addSubcommand(new DeleteCommand(console))
                .addSubcommand(new ScanCommand(console))
                .addSubcommand(new CountCommand(console))
                .addSubcommand(new ExplainCommand(console))
                .addSubcommand(new UpdateCommand(console))
                .addSubcommand(new ReadCommand(console))
                .addSubcommand(new CombineCommand(console))
                .addSubcommand(new TtlCommand(console))
                .addSubcommand(new ExpireCommand.Change(console))
                .addSubcommand(new ExpireCommand.Remove(console))
                .addSubcommand(new WatchCommand(console))
                .addSubcommand(new HistoryCommand(console))
                .addSubcommand(StrictCommand.of(console))
                .addSubcommand(new NextCommand(console))
                .addSubcommand(new LockCommand(console))
                .addSubcommand(new LeaseCommand(console))
                .addSubcommand(cluster(console))
                .addSubcommand(CertCommand.of(console))
                .addSubcommand(SecurityCommand.of(console))
                .addSubcommand(UserCommand.of(console))
                .addSubcommand(RoleCommand.of(console))
                .addSubcommand(TokenCommand.of(console))
                .addSubcommand(new LoadCommand(console))
                .addSubcommand(new DumpCommand(console))
                .addSubcommand(BackupCommand.of(console))
                .addSubcommand(new RestoreCommand(console))
                .addSubcommand(new ScrubCommand(console))
                .addSubcommand(new DemoCommand(console))
                .addSubcommand(new BenchCommand(console))
                .addSubcommand(new FloorNodeCommand())
                .addSubcommand(new SimulateCommand(console))
                .addSubcommand(new HealthCommand(console))
                .addSubcommand(new CompletionCommand(console))
                .addSubcommand(new VersionCommand(console))
                .addSubcommand(new HelpCommand());
        addHelp(dotkv, console.screen().columns());
        return dotkv.setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parsed -> trace.around(parsed, console, () -> execute(parsed)))
                .setExecutionExceptionHandler(new Failures(console))
                .setParameterExceptionHandler(new Failures.OfUsage(console))
                .setOut(new PrintWriter(console.bytes(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
    }

    private static CommandLine cluster(Console console) {
        return new CommandLine(new ClusterCommand())
                .addSubcommand(new ClusterNodesCommand(console))
                .addSubcommand(new ClusterLayoutCommand(console))
                .addSubcommand(new ClusterStatusCommand(console))
                .addSubcommand(new ClusterConvergeCommand(console))
                .addSubcommand(new ClusterPlanCommand(console))
                .addSubcommand(new ClusterMovesCommand(console))
                .addSubcommand(new ClusterRebalanceCommand(console))
                .addSubcommand(new ClusterReplicasCommand(console))
                .addSubcommand(new ClusterSetCommand(console))
                .addSubcommand(new JoinTokenCommand(console))
                .addSubcommand(new ClusterRemoveCommand(console))
                .addSubcommand(new ClusterLeaveCommand(console))
                .addSubcommand(new ClusterRecoverCommand(console));
    }

    /** Help is written outside of any command, where no handler of failures hears of an output that is lost. */
    private static int execute(ParseResult parsed) {
        try {
            return new RunLast().execute(parsed);
        } catch (OutputLost told) {
            return ExitCode.OUTPUT_LOST;
        }
    }

    private static void addHelp(CommandLine command, int columns) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.userObject() instanceof HelpCommand) {
            return;
        }
        spec.mixinStandardHelpOptions(true);
        spec.versionProvider(new Version());
        spec.usageMessage()
                .width(columns)
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .showAtFileInUsageHelp(false);
        Map<String, String> exitCodes = new LinkedHashMap<>(spec.usageMessage().exitCodeList());
        if (!exitCodes.isEmpty()) {
            exitCodes.put(Integer.toString(ExitCode.OUTPUT_LOST), ExitCode.LINE_OUTPUT_LOST);
            spec.usageMessage().exitCodeList(exitCodes);
        }
        command.getSubcommands().values().forEach(subcommand -> addHelp(subcommand, columns));
    }

    @Override
    public void run() {
        throw new UsageException("missing command");
    }

    /** Which version this is, from the jar. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = Dotkv.class.getPackage().getImplementationVersion();
            return new String[] {"dotkv " + (version == null ? "(not from a jar)" : version)};
        }
    }

    /** {@code dotkv version}. */
    @Command(name = "version", description = "Prints the version.")
    static final class VersionCommand implements Runnable {
        private final Console console;

        VersionCommand(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            console.out().println(new Version().getVersion()[0]);
        }
    }
}
