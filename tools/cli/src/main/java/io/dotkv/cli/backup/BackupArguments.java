package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.admin.backup.BackupStore;
import io.dotkv.client.admin.backup.BackupStream;
import io.dotkv.client.admin.backup.RowVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a backup. */
final class BackupArguments {
    @Parameters(
            index = "0",
            paramLabel = "PATH",
            description =
                    "A folder of backups, a tar file, a file with a backup stream, or - for a stream on standard input.")
    private Path path = Path.of("");

    @Option(
            names = "--backup",
            paramLabel = "NUMBER",
            description = "The number from backup list. Default: the newest complete backup.")
    private int number;

    boolean isStream() throws IOException {
        return path.toString().equals("-") || BackupStream.isIn(path);
    }

    /** The input of a stream, which the caller closes. */
    InputStream input(Console console) throws IOException {
        UsageException.refuse(number > 1, "a stream has only backup 1");
        if (!path.toString().equals("-")) {
            return Files.newInputStream(path);
        }
        UsageException.refuse(console.screen().reads(), "- reads a backup stream from a pipe or file, as with < FILE");
        return console.in();
    }

    /** Reads and checks a whole stream. */
    BackupStream readStream(Console console, RowVerifier check) throws IOException {
        try (InputStream in = input(console);
                BackupProgress progress = new BackupProgress(console)) {
            BackupStream stream = BackupStream.open(in);
            stream.verify(check, progress);
            return stream;
        }
    }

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
