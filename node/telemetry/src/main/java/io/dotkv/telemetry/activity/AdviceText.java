package io.dotkv.telemetry.activity;

import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.PartitionRule;
import java.util.List;
import java.util.Locale;

/** Words the advice on databases and partitioning, for the log, the command line and the console alike. */
final class AdviceText {
    private static final String GUIDE = " See docs/guide/partitioning.md.";
    private static final double MEGABYTE = 1e6;

    private AdviceText() {}

    /** @param remedy the rule under which the programs would stay in one partition */
    static String ofPrograms(int database, PartitionRule remedy, PartitionShape shape) {
        boolean hasTags = remedy == PartitionRule.SLOT;
        return "Database " + database + " runs scripts or transactions over "
                + (hasTags ? "keys with one tag, but is partitioned by key. " : "several slots. ")
                + (shape.isSpread()
                        ? "The cluster has more nodes than replicas, so they are"
                        : "That costs nothing now. With more nodes than replicas, they are")
                + " slower, and a fault can leave one in part. To keep them fast and atomic, "
                + (shape.rules().of(database) == PartitionRule.SLOT ? "give their keys one {tag}, or " : "")
                + "run \"dotkv cluster partition-by N=" + remedy + "\" for an empty database N, and move them there."
                + GUIDE;
    }

    static String ofStrictWrites(int database) {
        return "A Redis client writes to database " + database
                + ", which is the strict one: its transactions need keys with one {tag}, and its keys must stay small. "
                + KeyspaceSettings.adviceFor(database) + " To keep it strict, run that with --strict instead.";
    }

    static String ofPartition(int partition, long bytes, long usualBytes, PartitionShape shape) {
        List<String> whole = shape.databasesIn(partition)
                .mapToObj(number -> "database " + number)
                .toList();
        return String.format(
                        Locale.ROOT,
                        "Partition %d has about %,.0f MB, and a usual one has %,.0f MB. ",
                        partition,
                        bytes / MEGABYTE,
                        usualBytes / MEGABYTE)
                + (whole.isEmpty()
                        ? "Look for a very large key, or for a {tag} that many keys share."
                        : "It holds all of " + String.join(" and ", whole) + ".")
                + " More nodes do not divide a partition, so keep it below a tenth of a disk." + GUIDE;
    }
}
