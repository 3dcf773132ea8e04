package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.client.admin.backup.BackupStore;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a backup. */
final class BackupArguments {
    @Parameters(index = "0", paramLabel = "PATH", description = "A folder of backups, or a tar file.")
    private Path path = Path.of("");

    @Option(
            names = "--backup",
            paramLabel = "NUMBER",
            description = "The number from backup list. Default: the newest complete backup.")
    private int number;

    BackupStore open(Console console) throws IOException {
        BackupStore store = BackupStore.open(path);
        if (number == 0 && store.last() > store.newest()) {
            console.say("backup " + store.last() + " is incomplete or has lost its manifest, and is ignored.");
        }
        return store;
    }

    int number() {
        return number;
    }
}
