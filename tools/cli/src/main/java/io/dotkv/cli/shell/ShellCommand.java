package io.dotkv.cli.shell;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Mixins;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.context.CommandTarget;
import io.dotkv.cli.context.ContextOption;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code dotkv shell}. */
@Command(
        name = "shell",
        description = {
            "Runs commands one after the other on one connection, from a terminal or from standard input.",
            "Commands are those of dotkv, quoted as in bash; nothing is expanded, and there are no pipes. Tab completes"
                    + " commands, options and keys. Ctrl-C stops a command; Ctrl-D or exit ends the shell.",
            "Without a terminal, the shell stops at the first command that fails, and ends with its exit code. The"
                    + " codes 1 and 3 are results, not failures. Otherwise it ends with the code of the last command."
        },
        exitCodeList = {"0:ok, or the exit code of a command", ExitCode.LINE_USAGE, ExitCode.LINE_INTERNAL})
public final class ShellCommand extends ConsoleCommand {
    @Spec
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--keep-going",
            description = "Without a terminal, go on after a failure, and end with the exit code of the first.")
    private boolean keepsGoing;

    @Mixin
    private EndpointOption endpoint = new EndpointOption();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<String> context =
                Mixins.find(command.root(), ContextOption.class).flatMap(ContextOption::applied);
        CommandTarget target = new CommandTarget(context, endpoint.all(), endpoint.credentials(), Optional.empty());
        Screen screen = console.screen();
        try (ShellSession session =
                new ShellSession(console, (CommandLines) command.root().userObject(), target)) {
            return screen.reads() && (screen.seesAnswers() || screen.seesMessages())
                    ? Prompt.run(console, session)
                    : new Script(console, session, keepsGoing).run();
        }
    }
}
