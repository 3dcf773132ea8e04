package io.dotkv.cli.backup;

import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.UsageException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code dotkv backup}. */
@Command(
        name = "backup",
        description = {
            "Creates, lists and verifies backups of a running cluster.",
            "dotkv restore writes a backup into a cluster."
        })
public final class BackupCommand implements Runnable {
    static final String LINE_BAD_BACKUP = "6:refused: the backup is missing or damaged";

    /** With its subcommands. */
    public static CommandLine of(Console console) {
        return new CommandLine(new BackupCommand())
                .addSubcommand(new BackupCreateCommand(console))
                .addSubcommand(new BackupListCommand(console))
                .addSubcommand(new BackupShowCommand(console))
                .addSubcommand(new BackupVerifyCommand(console));
    }

    @Override
    public void run() {
        throw new UsageException("missing subcommand: create, list, show or verify");
    }
}
