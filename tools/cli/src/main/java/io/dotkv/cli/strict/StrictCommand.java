package io.dotkv.cli.strict;

import io.dotkv.cli.format.GroupCommand;
import picocli.CommandLine.Command;

/** {@code dotkv strict}. */
@Command(
        name = "strict",
        description = {
            "Reads and writes linearizable keys, with compare-and-set.",
            "They are separate from the keys of put and get, and always need a majority of their replicas.",
            "scan, count, dump, load and watch work on them with --strict."
        },
        subcommands = {
            StrictGetCommand.class,
            StrictPutCommand.class,
            StrictDeleteCommand.class,
            StrictIncrementCommand.class,
            StrictExpireCommand.class,
            StrictBatchCommand.class
        })
public final class StrictCommand extends GroupCommand {}
