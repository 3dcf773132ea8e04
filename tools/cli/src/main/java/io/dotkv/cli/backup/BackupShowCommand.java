package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.admin.backup.Backup;
import io.dotkv.client.admin.backup.BackupPartition;
import io.dotkv.client.admin.backup.BackupStore;
import io.dotkv.client.admin.backup.BackupStream;
import io.dotkv.client.admin.backup.RowVerifier;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv backup show}. */
@Command(
        name = "show",
        description = {
            "Shows the manifest of a backup, with its instant, and the replica of each partition.",
            "--output raw prints the id of the backup."
        },
        exitCodeList = {ExitCode.LINE_OK, ExitCode.LINE_USAGE, BackupCommand.LINE_BAD_BACKUP, ExitCode.LINE_INTERNAL})
final class BackupShowCommand extends ConsoleCommand {
    @Mixin
    private BackupArguments selected = new BackupArguments();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws IOException {
        if (selected.isStream()) {
            BackupStream stream = selected.readStream(console, RowVerifier.NONE);
            show(stream.backup(), stream.instant(), stream.partitions(), stream.manifest());
        } else {
            BackupStore store = selected.open(console);
            Backup backup = store.backup(selected.number());
            int number = backup.number();
            show(backup, store.instant(number), store.partitions(number), store.manifest(number));
        }
        return ExitCode.OK;
    }

    private void show(
            Backup backup, Optional<Instant> instant, List<BackupPartition> partitions, Map<String, Object> manifest) {
        switch (output.form()) {
            case RAW -> console.out().println(backup.id());
            case JSON -> console.out().println(Json.lines(manifest));
            case TABLE -> print(backup, instant, partitions);
        }
    }

    private void print(Backup backup, Optional<Instant> instant, List<BackupPartition> partitions) {
        new Table()
                .row("backup", backup.number() + ", " + BackupTable.kind(backup))
                .row("id", backup.id())
                .row("cluster", backup.source().clusterId())
                .row("started", DisplayText.time(backup.started()))
                .row("instant", instant.map(DisplayText::time).orElse("none, so Redis transactions can be torn"))
                .row("finished", DisplayText.time(backup.finished()))
                .printTo(console.out());
        console.out().println();
        Table table = new Table().row("PARTITION", "NODE", "AS OF", "ROWS", "STORED", "DELETED", "SIZE");
        for (int number = 0; number < partitions.size(); number++) {
            BackupPartition partition = partitions.get(number);
            table.row(
                    Integer.toString(number),
                    partition.node(),
                    DisplayText.time(partition.time()),
                    DisplayText.number(partition.size().rows()),
                    DisplayText.number(partition.size().stored()),
                    DisplayText.number(partition.size().deleted()),
                    DisplayText.size(partition.size().fileBytes()));
        }
        table.printTo(console.out());
    }
}
