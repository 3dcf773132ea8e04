package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.admin.backup.Backup;
import io.dotkv.client.admin.backup.BackupException;
import io.dotkv.client.admin.backup.BackupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv backup list}. */
@Command(
        name = "list",
        description = {"Lists the complete backups in a folder or a tar file.", "--output raw prints their numbers."},
        exitCodeList = {ExitCode.LINE_OK, ExitCode.LINE_USAGE, BackupCommand.LINE_BAD_BACKUP, ExitCode.LINE_INTERNAL})
final class BackupListCommand extends ConsoleCommand {
    @Parameters(index = "0", paramLabel = "PATH", description = "A folder of backups, or a tar file.")
    private Path path = Path.of("");

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws IOException {
        BackupStore store = BackupStore.open(path);
        List<Backup> backups = new ArrayList<>();
        int exitCode = ExitCode.OK;
        for (int number : store.numbers()) {
            try {
                if (store.isComplete(number)) {
                    backups.add(store.backup(number));
                } else {
                    console.say("backup " + number + " is incomplete.");
                }
            } catch (BackupException damaged) {
                console.say(String.valueOf(damaged.getMessage()));
                exitCode = ExitCode.REFUSED;
            }
        }
        BackupTable.print(console, output.form(), backups);
        return exitCode;
    }
}
