package io.dotkv.cli.cluster;

import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.DatabaseInfo;
import java.util.ArrayList;
import java.util.List;

/** What the commands for the cluster show of the settings of databases. */
record DatabaseReport(List<DatabaseInfo> databases) {

    static final String NONE = "none";

    static String shown(String region) {
        return region.isEmpty() ? NONE : region;
    }

    Table table() {
        Table table = new Table().row("DATABASE", "KEYS", "REGION", "MAXMEMORY", "POLICY", "PARTITION-BY");
        for (DatabaseInfo each : databases) {
            table.row(
                    Integer.toString(each.number()),
                    each.isStrict() ? "strict" : "available",
                    shown(each.region())
                            + each.nextRegion()
                                    .map(next -> " -> " + shown(next))
                                    .orElse(""),
                    Long.toString(each.maxBytes()),
                    each.evictionPolicy(),
                    each.partitionBy()
                            + each.nextPartitionBy().map(next -> " -> " + next).orElse(""));
        }
        return table;
    }

    List<Fields> fields() {
        return databases.stream().map(DatabaseReport::fieldsOf).toList();
    }

    private static Fields fieldsOf(DatabaseInfo database) {
        Fields fields = new Fields()
                .with("database", database.number())
                .with("strict", database.isStrict())
                .with("region", database.region())
                .with("maxBytes", database.maxBytes())
                .with("evictionPolicy", database.evictionPolicy())
                .with("partitionBy", database.partitionBy());
        Fields all = database.nextPartitionBy()
                .map(next -> fields.with("nextPartitionBy", next))
                .orElse(fields);
        return database.nextRegion()
                .map(next -> all.with("nextRegion", next).with("awaitedNodes", database.awaitedNodes()))
                .orElse(all);
    }

    /** @param contested the databases in which two regions have written the same hash */
    List<String> notes(List<Integer> contested) {
        List<String> notes = new ArrayList<>();
        for (DatabaseInfo each : databases) {
            int number = each.number();
            each.nextPartitionBy()
                    .ifPresent(next -> notes.add(
                            "Database " + number + " will be partitioned by " + next + " if all nodes find it empty."));
            if (each.nextRegion().isPresent()) {
                notes.add("The region of database " + number + " is changing to "
                        + shown(each.nextRegion().get()) + ". Its commands wait for "
                        + (each.awaitedNodes().isEmpty()
                                ? "the replicas to catch up"
                                : String.join(", ", each.awaitedNodes()))
                        + ".");
            } else if (!each.region().isEmpty()) {
                notes.add("Database " + number + " belongs to the region " + each.region() + ".");
            } else if (contested.contains(number)) {
                notes.add("Two regions have written the same hash of database " + number
                        + " at the same time. A job queue loses jobs that way. "
                        + "To prevent it, run \"dotkv cluster database " + number + " --region NAME\".");
            }
        }
        return notes;
    }
}
