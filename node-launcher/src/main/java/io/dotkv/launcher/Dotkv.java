package io.dotkv.launcher;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.bench.BenchCommand;
import io.dotkv.bench.FloorNodeCommand;
import io.dotkv.cli.Commands;
import io.dotkv.cli.CompletionCommand;
import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.arguments.Arguments;
import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.cli.arguments.OptionsFile;
import io.dotkv.cli.shell.CommandLines;
import io.dotkv.demo.DemoCommand;
import io.dotkv.launcher.node.ClusterRecoverCommand;
import io.dotkv.launcher.node.HealthCommand;
import io.dotkv.launcher.node.NodeCommand;
import io.dotkv.replication.backup.grpc.RestorableRows;
import io.dotkv.simulation.cli.SimulateCommand;
import io.dotkv.telemetry.live.OneLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code dotkv} program: the list of its commands. */
@Command(
        name = "dotkv",
        description = "A leaderless, replicated, partitioned key-value database.",
        versionProvider = ProgramVersion.class,
        footer = "%nTry it:  dotkv demo  starts three nodes on this machine and says what to do with them.")
public final class Dotkv implements Runnable, CommandLines {
    private static final List<Class<?>> COMMANDS = ImmutableList.<Class<?>>builder()
            .add(NodeCommand.class)
            .addAll(ClientCommands.ALL)
            .add(DemoCommand.class, BenchCommand.class, FloorNodeCommand.class, SimulateCommand.class)
            .add(HealthCommand.class, CompletionCommand.class, VersionCommand.class, HelpCommand.class)
            .build();

    private Dotkv() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT); // libraries format, too
        OneLog.install();
        // Java would end with 1, which to scripts means "not found".
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            try {
                thread.getThreadGroup().uncaughtException(thread, error);
            } finally {
                System.exit(ExitCode.INTERNAL);
            }
        });
        System.exit(run(Console.ofProcess(), arguments));
    }

    /** Runs one command at a console; its exit code, which tells when what it wrote was lost. */
    static int run(Console console, String... arguments) {
        return console.end(runTyped(console, List.of(arguments)));
    }

    private static int runTyped(Console console, List<String> arguments) {
        try {
            List<String> typed = Arguments.asTyped(arguments);
            String first = typed.isEmpty() ? "" : typed.getFirst();
            // Keys and values may begin with @; a node has options only, and takes them from files.
            boolean isNode = first.equals("node");
            List<Class<?>> needed = neededFor(typed);
            Optional<Thread> warmUp =
                    ClientCommands.callNodes(needed) ? Optional.of(Connection.warmUp()) : Optional.empty();
            CommandLine dotkv = commandLine(console, needed).setExpandAtFiles(isNode);
            warmUp.ifPresent(thread -> awaitBeforeCommand(dotkv, thread));
            List<String> all = isNode
                    ? OptionsFile.expand(
                            typed,
                            Objects.requireNonNull(dotkv.getSubcommands().get("node"))
                                    .getCommandSpec())
                    : typed;
            return dotkv.execute(all.toArray(String[]::new));
        } catch (Arguments.NotText | UsageException refused) {
            return commands(console).refuse(String.valueOf(refused.getMessage()), arguments);
        }
    }

    /** Only the parser runs beside it: two threads that initialize the same classes can block each other. */
    private static void awaitBeforeCommand(CommandLine dotkv, Thread warmUp) {
        IExecutionStrategy usual = dotkv.getExecutionStrategy();
        dotkv.setExecutionStrategy(parsed -> {
            Uninterruptibles.joinUninterruptibly(warmUp);
            return usual.execute(parsed);
        });
    }

    @Override
    public CommandLine forArguments(Console console, List<String> arguments) {
        return commandLine(console, neededFor(arguments));
    }

    /** To read the options of all commands takes longer than most commands run. */
    private static List<Class<?>> neededFor(List<String> arguments) {
        int at = 0;
        while (at < arguments.size() && arguments.get(at).matches("--trace|--context(=.*)?")) {
            at += arguments.get(at).equals("--context") ? 2 : 1;
        }
        String first = at < arguments.size() ? arguments.get(at) : "";
        List<Class<?>> named = COMMANDS.stream()
                .filter(type -> type != HelpCommand.class && type != CompletionCommand.class)
                .filter(type -> type.getAnnotation(Command.class).name().equals(first))
                .toList();
        return named.isEmpty() ? COMMANDS : named;
    }

    /** The program with all of its commands, at a console. */
    static CommandLine commandLine(Console console) {
        return commandLine(console, COMMANDS);
    }

    private static CommandLine commandLine(Console console, List<Class<?>> types) {
        Commands commands = commands(console);
        CommandLine dotkv = commands.commandLine(new Dotkv(), types);
        CommandLine node = dotkv.getSubcommands().get("node");
        if (node != null) {
            node.setOverwrittenOptionsAllowed(true).setDefaultValueProvider(new EnvironmentDefaults(System.getenv()));
        }
        CommandLine cluster = dotkv.getSubcommands().get("cluster");
        if (cluster != null) {
            cluster.addSubcommand(ClusterRecoverCommand.class);
        }
        addHelp(dotkv, console.screen().columns());
        return commands.configured(dotkv);
    }

    private static Commands commands(Console console) {
        return new Commands(console, RestorableRows::refusalOf);
    }

    private static void addHelp(CommandLine command, int columns) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.userObject() instanceof HelpCommand) {
            return;
        }
        spec.mixinStandardHelpOptions(true);
        spec.versionProvider(new ProgramVersion());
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

    /** {@code dotkv version}. */
    @Command(name = "version", description = "Prints the version and the commit.")
    static final class VersionCommand implements Runnable {
        @Spec
        private CommandSpec command = CommandSpec.create();

        @Override
        public void run() {
            command.commandLine().getOut().println(ProgramVersion.build());
        }
    }
}
