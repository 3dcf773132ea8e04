package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.PartitionManifest;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv backup show}. */
@Command(
        name = "show",
        description = {
            "Shows the manifest of a backup, with the replica and the moment of each partition.",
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
        BackupStore.Backup backup = selected.open(console).backup(selected.number());
        switch (output.form()) {
            case RAW -> console.out().println(backup.manifest().getId());
            case JSON -> console.out().println(Json.of(backup.manifest()));
            case TABLE -> print(backup);
        }
        return ExitCode.OK;
    }

    private void print(BackupStore.Backup backup) {
        BackupManifest manifest = backup.manifest();
        new Table()
                .row("backup", backup.number() + ", " + BackupTable.kind(backup))
                .row("id", manifest.getId())
                .row("cluster", manifest.getSource().getClusterId())
                .row("started", DisplayText.time(manifest.getStarted()))
                .row("finished", DisplayText.time(manifest.getFinished()))
                .printTo(console.out());
        console.out().println();
        Table table = new Table().row("PARTITION", "NODE", "AS OF", "ROWS", "STORED", "DELETED", "SIZE");
        for (int number = 0; number < manifest.getPartitionsCount(); number++) {
            PartitionManifest partition = manifest.getPartitions(number);
            table.row(
                    Integer.toString(number),
                    partition.getSnapshot().getNode(),
                    DisplayText.time(partition.getSnapshot().getTime()),
                    DisplayText.number(partition.getRows()),
                    DisplayText.number(partition.getStored()),
                    DisplayText.number(partition.getDeleted()),
                    DisplayText.size(partition.getSizeBytes()));
        }
        table.printTo(console.out());
    }
}
