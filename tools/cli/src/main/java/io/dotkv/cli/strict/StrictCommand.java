package io.dotkv.cli.strict;

import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.UsageException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code dotkv strict}. */
@Command(
        name = "strict",
        description = {
            "Reads and writes linearizable keys, with compare-and-set.",
            "They are separate from the keys of put and get, and always need a majority of their replicas.",
            "scan, count, dump, load and watch work on them with --strict."
        })
public final class StrictCommand implements Runnable {
    /** With its subcommands. */
    public static CommandLine of(Console console) {
        return new CommandLine(new StrictCommand())
                .addSubcommand(new StrictGetCommand(console))
                .addSubcommand(new StrictPutCommand(console))
                .addSubcommand(new StrictDeleteCommand(console))
                .addSubcommand(new StrictIncrementCommand(console))
                .addSubcommand(new StrictExpireCommand(console))
                .addSubcommand(new StrictBatchCommand(console));
    }

    @Override
    public void run() {
        throw new UsageException("missing subcommand: get, put, delete, increment, expire or batch");
    }
}
