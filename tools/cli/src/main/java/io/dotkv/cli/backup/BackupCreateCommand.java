package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.backup.Backup;
import io.dotkv.client.admin.backup.BackupException;
import io.dotkv.client.admin.backup.BackupOptions;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv backup create}. */
@Command(
        name = "create",
        description = {
            "Backs up a running cluster: all keys, strict keys, sequences, users and roles.",
            "It has every write that was acknowledged at quorum before the start, and the Redis commands up to one instant, for which they pause briefly. Tokens and the history of keys are not included.",
            "--output raw prints the number of the backup."
        },
        exitCodeList = {
            "0:the backup is complete",
            ExitCode.LINE_USAGE,
            "4:unavailable: the backup is incomplete; --resume continues it",
            "6:refused: PATH is in use, or its last backup is damaged or of another cluster",
            ExitCode.LINE_INTERNAL
        })
final class BackupCreateCommand extends ConsoleCommand {
    @Parameters(
            index = "0",
            paramLabel = "PATH",
            description =
                    "A folder, to which the backup is added, a new file that ends with .tar, or - for a stream on standard output.")
    private Path path = Path.of("");

    @Option(
            names = "--incremental",
            description = "Store only the changes since the newest backup in the folder. The first one is full.")
    private boolean isIncremental;

    @Option(
            names = "--resume",
            description = "Finish an interrupted backup, which keeps its start time. By default it is discarded.")
    private boolean resumes;

    @Option(
            names = "--no-instant",
            description =
                    "Read each partition at a moment of its own. No command pauses, and --resume keeps all finished partitions, but Redis transactions can be torn.")
    private boolean hasNoInstant;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private TransferOptions transfer = new TransferOptions();

    @Override
    public Integer call() throws IOException {
        boolean isTar = path.toString().endsWith(".tar");
        UsageException.refuse(isTar && isIncremental, "--incremental needs a folder; a tar file gets one full backup");
        BackupOptions options = isIncremental ? BackupOptions.DEFAULT.incremental() : BackupOptions.DEFAULT;
        options = hasNoInstant ? options.withoutInstant() : options;
        if (path.toString().equals("-")) {
            return toStream(options);
        }
        Backup backup;
        try (BackupProgress progress = new BackupProgress(console);
                DotKv db = transfer.open()) {
            backup = transfer.backups(db, progress).create(path, resumes ? options.resuming() : options);
        } catch (DotKvException failure) {
            if (!(failure instanceof RefusedException)) {
                console.say("the backup is incomplete. The same command with --resume continues it.");
            }
            throw failure;
        } catch (BackupException refusal) {
            throw refusal;
        } catch (IOException failure) {
            throw new IOException(
                    "the backup in " + path + " is incomplete: " + failure.getMessage() + FileErrors.behind(failure)
                            + ". The same command with --resume continues it.",
                    failure);
        }
        if (!backup.hasUsers()) {
            console.say("the backup has no users and roles: only upgraded nodes export them.");
        }
        BackupTable.print(console, output.form(), List.of(backup));
        return ExitCode.OK;
    }

    private int toStream(BackupOptions options) throws IOException {
        UsageException.refuse(
                isIncremental || resumes, "--incremental and --resume need a folder; a stream gets one full backup");
        UsageException.refuse(console.screen().seesAnswers(), "a backup stream is binary: send it to a pipe or file");
        Backup backup = null;
        try (BackupProgress progress = new BackupProgress(console);
                DotKv db = transfer.open()) {
            backup = transfer.backups(db, progress).create(console.bytes(), options);
        } finally {
            console.say(
                    backup == null
                            ? "the backup stream is incomplete, and must be created again."
                            : "the backup stream is complete, with "
                                    + DisplayText.count(backup.size().rows(), "row", "rows") + ".");
        }
        return ExitCode.OK;
    }
}
