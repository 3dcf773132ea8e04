package io.dotkv.cli.backup;

import io.dotkv.cli.format.GroupCommand;
import picocli.CommandLine.Command;

/** {@code dotkv backup}. */
@Command(
        name = "backup",
        description = {
            "Creates, lists and verifies backups of a running cluster.",
            "dotkv restore writes a backup into a cluster."
        },
        subcommands = {
            BackupCreateCommand.class,
            BackupListCommand.class,
            BackupShowCommand.class,
            BackupVerifyCommand.class
        })
public final class BackupCommand extends GroupCommand {
    static final String LINE_BAD_BACKUP = "6:refused: the backup is missing or damaged";
}
