package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.admin.backup.Backup;
import io.dotkv.client.admin.backup.BackupChain;
import io.dotkv.client.admin.backup.RowVerifier;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv backup verify}. */
@Command(
        name = "verify",
        description = {
            "Checks a backup and those that it continues: all checksums, the order and number of the rows, and that a node takes each row.",
            "It needs no cluster. --output raw prints the numbers of the checked backups."
        },
        exitCodeList = {
            "0:the backup is intact",
            ExitCode.LINE_USAGE,
            BackupCommand.LINE_BAD_BACKUP,
            ExitCode.LINE_INTERNAL
        })
public final class BackupVerifyCommand extends ConsoleCommand {
    private final RowVerifier check;

    @Mixin
    private BackupArguments selected = new BackupArguments();

    @Mixin
    private OutputOption output = new OutputOption();

    public BackupVerifyCommand(RowVerifier check) {
        this.check = check;
    }

    @Override
    public Integer call() throws IOException {
        List<Backup> newestFirst = selected.isStream()
                ? List.of(selected.readStream(console, check).backup())
                : verifyChain();
        BackupTable.print(console, output.form(), newestFirst.reversed());
        console.say("backup " + newestFirst.getFirst().number() + " is intact.");
        return ExitCode.OK;
    }

    private List<Backup> verifyChain() throws IOException {
        BackupChain chain = selected.open(console).chain(selected.number());
        try (BackupProgress progress = new BackupProgress(console)) {
            chain.verify(check, progress);
        }
        return chain.backups();
    }
}
