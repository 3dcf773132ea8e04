package io.dotkv.cli.backup;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.proto.backup.v1.PartitionManifest;
import java.util.List;
import java.util.Map;

/** Prints backups, one on each line. The raw form is the number. */
final class BackupTable {
    private BackupTable() {}

    static void print(Console console, Output form, List<BackupStore.Backup> backups) {
        switch (form) {
            case RAW -> backups.forEach(backup -> console.out().println(backup.number()));
            case JSON -> backups.forEach(backup -> console.out().println(Json.of(fields(backup))));
            case TABLE -> {
                Table table = new Table().row("BACKUP", "KIND", "STARTED", "ROWS", "STORED", "DELETED", "SIZE");
                for (BackupStore.Backup backup : backups) {
                    table.row(
                            Integer.toString(backup.number()),
                            kind(backup),
                            DisplayText.time(backup.manifest().getStarted()),
                            DisplayText.number(backup.sum(PartitionManifest::getRows)),
                            DisplayText.number(backup.sum(PartitionManifest::getStored)),
                            DisplayText.number(backup.sum(PartitionManifest::getDeleted)),
                            DisplayText.size(backup.sum(PartitionManifest::getSizeBytes)));
                }
                table.printTo(console.out());
            }
        }
    }

    private static Map<String, Object> fields(BackupStore.Backup backup) {
        Map<String, Object> fields = Json.fields(backup.manifest(), "id started finished source");
        fields.put("backup", backup.number());
        fields.put("kind", kind(backup));
        fields.put("rows", backup.sum(PartitionManifest::getRows));
        fields.put("stored", backup.sum(PartitionManifest::getStored));
        fields.put("deleted", backup.sum(PartitionManifest::getDeleted));
        fields.put("sizeBytes", backup.sum(PartitionManifest::getSizeBytes));
        return fields;
    }

    static String kind(BackupStore.Backup backup) {
        return backup.manifest().getParentId().isEmpty() ? "full" : "incremental";
    }
}
