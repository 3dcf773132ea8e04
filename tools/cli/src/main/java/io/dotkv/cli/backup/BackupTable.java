package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.Output;
import io.dotkv.client.admin.backup.Backup;
import java.util.List;

/** Prints backups, one on each line. The raw form is the number. */
final class BackupTable {
    private BackupTable() {}

    static void print(Console console, Output form, List<Backup> backups) {
        switch (form) {
            case RAW -> backups.forEach(backup -> console.out().println(backup.number()));
            case JSON -> backups.forEach(backup -> console.out().println(Json.of(fields(backup))));
            case TABLE -> {
                Table table = new Table().row("BACKUP", "KIND", "STARTED", "ROWS", "STORED", "DELETED", "SIZE");
                for (Backup backup : backups) {
                    table.row(
                            Integer.toString(backup.number()),
                            kind(backup),
                            DisplayText.time(backup.started()),
                            DisplayText.number(backup.size().rows()),
                            DisplayText.number(backup.size().stored()),
                            DisplayText.number(backup.size().deleted()),
                            DisplayText.size(backup.size().fileBytes()));
                }
                table.printTo(console.out());
            }
        }
    }

    private static Fields fields(Backup backup) {
        return new Fields()
                .with("id", backup.id())
                .with("started", backup.started())
                .with("finished", backup.finished())
                .with(
                        "source",
                        new Fields()
                                .with("clusterId", backup.source().clusterId())
                                .with("partitions", backup.source().partitions())
                                .with("tokenBound", backup.source().tokenBound()))
                .with("backup", backup.number())
                .with("kind", kind(backup))
                .with("rows", backup.size().rows())
                .with("stored", backup.size().stored())
                .with("deleted", backup.size().deleted())
                .with("sizeBytes", backup.size().fileBytes());
    }

    static String kind(Backup backup) {
        return backup.parentId().isEmpty() ? "full" : "incremental";
    }
}
