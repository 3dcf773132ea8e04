package io.dotkv.cli.format;

import io.dotkv.cli.api.UsageException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only has subcommands, and names them when none is given. */
public abstract class GroupCommand implements Runnable {
    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public final void run() {
        List<String> names = List.copyOf(command.subcommands().keySet());
        throw new UsageException("missing subcommand: " + String.join(", ", names.subList(0, names.size() - 1)) + " or "
                + names.getLast());
    }
}
