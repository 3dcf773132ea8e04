package io.dotkv.cli.option;

import static io.dotkv.cli.api.UsageException.refuse;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option that selects strict keys instead of ordinary ones. */
public final class StrictOption {
    private static final List<String> OF_ORDINARY_KEYS = List.of(
            "--consistency",
            "--from",
            "--to",
            "--reverse",
            "--local",
            "--siblings",
            "--path",
            "--database",
            "--all-databases");

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(names = "--strict", description = "Work on strict keys, and not on ordinary ones.")
    private boolean strict;

    /** Whether it is given. It is refused beside options that strict keys do not have. */
    public boolean isGiven() {
        if (strict && command != null) {
            for (String option : OF_ORDINARY_KEYS) {
                refuse(
                        command.commandLine().getParseResult().hasMatchedOption(option),
                        option + " does not apply to strict keys");
            }
        }
        return strict;
    }
}
