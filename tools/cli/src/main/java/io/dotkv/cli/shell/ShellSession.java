package io.dotkv.cli.shell;

import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Mixins;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.context.CommandTarget;
import io.dotkv.cli.context.ContextCommand.StoreCommand;
import io.dotkv.cli.context.ContextCommand.UseContextCommand;
import io.dotkv.cli.context.ContextOption;
import io.dotkv.cli.context.ContextStore;
import io.dotkv.client.DotKv;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/** Runs the commands of one shell, and keeps the client that they share. One thread at a time. */
final class ShellSession implements AutoCloseable {
    /** These take over the process: its signals, its memory or its end. */
    static final Set<String> OUTSIDE_ONLY = Set.of("node", "demo", "shell", "bench", "bench-floor-node", "sim");

    static final Set<String> EXITS = Set.of("exit", "quit");

    /** Each command has a timeout of its own. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Console console;
    private final CommandLines program;
    private CommandTarget target;
    private boolean hasExited;
    private boolean hasMissedContext;
    private OptionalInt exitCode = OptionalInt.empty();

    ShellSession(Console console, CommandLines program, CommandTarget target) {
        this.console = console;
        this.program = program;
        this.target = connected(target);
    }

    /** The context, or else the first endpoint. */
    String name() {
        return target.context().orElse(target.endpoints().getFirst().toString());
    }

    DotKv client() {
        return target.client().orElseThrow();
    }

    /** All commands with their options. */
    CommandLine commands() {
        return program.forArguments(console, List.of());
    }

    /** Whether it was told to exit, or nobody takes its output any more. */
    boolean isEnded() {
        return hasExited || console.bytes().lost().isPresent();
    }

    boolean hasExited() {
        return hasExited;
    }

    /** Whether the last {@code context use} has failed. */
    boolean hasMissedContext() {
        return hasMissedContext;
    }

    /** The code that {@code exit} was given. */
    OptionalInt exitCode() {
        return exitCode;
    }

    /** Whether commands that were meant to follow one with this exit code must not run. */
    static boolean isFailure(int exitCode) {
        return exitCode != ExitCode.OK && exitCode != ExitCode.NOT_FOUND && exitCode != ExitCode.CONFLICT;
    }

    /** Runs a command, which may begin with the name of the program; its exit code. */
    int run(List<String> typed, InputStream in, Screen screen) {
        List<String> words = typed.getFirst().equals("dotkv") ? typed.subList(1, typed.size()) : typed;
        if (!words.isEmpty() && EXITS.contains(words.getFirst())) {
            return exit(words.subList(1, words.size()));
        }
        Console own = console.with(in, new CheckedOutput(console.bytes()), screen);
        CommandLine line = program.forArguments(own, words);
        Mixins.find(line.getCommandSpec(), ContextOption.class).orElseThrow().setDefault(target);
        IExecutionStrategy usual = line.getExecutionStrategy();
        line.setExecutionStrategy(parsed -> execute(parsed, usual));
        return own.end(line.execute(words.toArray(String[]::new)));
    }

    private int execute(ParseResult parsed, IExecutionStrategy usual) {
        CommandLine last = parsed.asCommandLineList().getLast();
        if (parsed.hasSubcommand() && !last.isUsageHelpRequested() && isOutsideOnly(parsed.subcommand())) {
            String name = parsed.subcommand().commandSpec().name();
            console.say(name + (name.equals("lock") ? " with a command" : "")
                    + " needs a process of its own. Run it outside the shell.");
            return ExitCode.USAGE;
        }
        hasMissedContext |= last.getCommand() instanceof UseContextCommand;
        int code = usual.execute(parsed);
        if (last.getCommand() instanceof StoreCommand done
                && target.context().filter(done::hasChanged).isPresent()) {
            return followOwnContext();
        }
        Optional<String> used = last.getCommand() instanceof UseContextCommand use ? use.used() : Optional.empty();
        return used.isPresent() ? switchTo(used.get()) : code;
    }

    private static boolean isOutsideOnly(ParseResult command) {
        String name = command.commandSpec().name();
        return OUTSIDE_ONLY.contains(name) || (name.equals("lock") && command.hasMatchedPositional(1));
    }

    /** After its context was replaced or removed. It never falls back to another cluster by itself. */
    private int followOwnContext() {
        if (new ContextStore(console).has(name())) {
            hasMissedContext = true;
            return switchTo(name());
        }
        target = new CommandTarget(Optional.empty(), target.endpoints(), target.credentials(), target.client());
        console.say("the shell stays with " + name() + ".");
        return ExitCode.OK;
    }

    private int switchTo(String context) {
        try {
            CommandTarget next = connected(
                    context.equals(ContextStore.NONE) ? withoutContext() : new ContextStore(console).target(context));
            client().close();
            target = next;
            hasMissedContext = false;
            return ExitCode.OK;
        } catch (UsageException unusable) {
            console.say(unusable.getMessage() + ". The shell stays with " + name() + ".");
            return ExitCode.USAGE;
        }
    }

    /** What the variables and the defaults say. */
    private static CommandTarget withoutContext() {
        EndpointOption defaults = CommandLine.populateCommand(new EndpointOption());
        return new CommandTarget(Optional.empty(), defaults.all(), defaults.credentials(), Optional.empty());
    }

    private static CommandTarget connected(CommandTarget target) {
        DotKv client = Connection.open(
                Connection.to(target.endpoints(), TIMEOUT, target.credentials().get()));
        return new CommandTarget(target.context(), target.endpoints(), target.credentials(), Optional.of(client));
    }

    private int exit(List<String> arguments) {
        String code = String.join(" ", arguments);
        if (!code.matches("|1?[0-9]?[0-9]|2[0-4][0-9]|25[0-5]")) {
            console.say("exit takes nothing, or an exit code from 0 to 255.");
            return ExitCode.USAGE;
        }
        hasExited = true;
        exitCode = code.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(code));
        return ExitCode.OK;
    }

    @Override
    public void close() {
        client().close();
    }
}
