package io.dotkv.cli.cluster;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.DatabaseInfo;
import io.dotkv.client.admin.cluster.RuleOutcome;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.Scan;
import io.dotkv.client.strict.StrictScan;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster database}. */
@Command(
        name = "database",
        description = {
            "Shows the settings of the numbered databases, or makes one of them ordinary or strict, or gives it a region or a rule of partitioning.",
            "A region runs all commands of its database, so that counters, locks and queues work across "
                    + "regions. Other regions refuse those commands while they cannot reach it."
        })
final class ClusterDatabaseCommand extends WriteCommand {

    private static final int LAST = 15;

    @Parameters(index = "0", arity = "0..1", paramLabel = "N", description = "The database, 0 to 15. Default: all.")
    private @Nullable Integer number;

    @Option(
            names = "--region",
            paramLabel = "NAME|none",
            description = "Hand the database over to this region, or with none let each region run its own commands. "
                    + "All nodes must be up. Default: no change.")
    private @Nullable String region;

    @Option(
            names = "--partition-by",
            paramLabel = "RULE",
            description =
                    "Partition the database by key, slot or database. It must be empty, and all nodes must be up. "
                            + "Default: no change.")
    private @Nullable String rule;

    @Option(
            names = "--ordinary",
            description =
                    "Make the strict database an ordinary one, like database 0. Redis clients then have no strict one.")
    private boolean isOrdinary;

    @Option(
            names = "--strict",
            description = "Make the database the strict one, with all strict keys. The former one becomes ordinary.")
    private boolean isStrict;

    @Option(
            names = "--hide-keys",
            description =
                    "With --ordinary or --strict: go on if the database has keys, which Redis clients then no longer see.")
    private boolean hidesKeys;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        UsageException.refuse(number != null && (number < 0 || number > LAST), "a database is 0 to " + LAST);
        UsageException.refuse(region != null && number == null, "--region needs the number of a database");
        UsageException.refuse("".equals(region), "--region is the name of a region, or none");
        UsageException.refuse(
                rule != null && (number == null || region != null),
                "--partition-by needs the number of a database, and no --region");
        UsageException.refuse(
                rule != null && !rule.matches(ClusterPartitionByCommand.RULES),
                "--partition-by is key, slot or database");
        UsageException.refuse(
                (isOrdinary || isStrict)
                        && (number == null || isOrdinary == isStrict || region != null || rule != null),
                "give the number of a database, and only one of --ordinary, --strict, --region and --partition-by");
        UsageException.refuse(hidesKeys && !isOrdinary && !isStrict, "--hide-keys needs --ordinary or --strict");
        UsageException.refuse(isStrict && Objects.equals(number, 0), "database 0 is never the strict one");
        try (DotKv db = options.open()) {
            if (number != null && (isOrdinary || isStrict)) {
                return choose(db, number);
            }
            if (number != null && rule != null) {
                RuleOutcome outcome = db.admin().cluster().partitionBy(number, rule);
                show(List.of(outcome.database()));
                return ClusterPartitionByCommand.report(outcome, rule, console);
            }
            if (number != null && region != null) {
                String wanted = region.equals(DatabaseReport.NONE) ? "" : region;
                return changed(db.admin().cluster().setDatabaseRegion(number, wanted), wanted);
            }
            List<DatabaseInfo> all = db.admin().cluster().databases();
            show(number == null ? all : List.of(all.get(number)));
            return ExitCode.OK;
        }
    }

    private int choose(DotKv db, int database) {
        boolean hides = db.admin().cluster().databases().get(database).isStrict() != isStrict;
        if (hides && !hidesKeys && hasKeys(db, database)) {
            console.say(
                    "database " + database + " has keys, which Redis clients would no longer see. Nothing was changed. "
                            + (isStrict
                                    ? "Choose an empty database"
                                    : "Run \"dotkv cluster database N --strict\" to find them in an empty database N instead")
                            + ", delete the keys, or add --hide-keys.");
            return ExitCode.REFUSED;
        }
        show(List.of(db.admin().cluster().setDatabaseStrict(database, isStrict)));
        if (hides && !hidesKeys && hasKeys(db, database)) {
            console.say("keys were written during the change, and are now hidden. They appear again with "
                    + (isStrict ? "--ordinary." : "--strict."));
        }
        return ExitCode.OK;
    }

    /** Whether there are keys of the kind that the database is to lose. */
    private boolean hasKeys(DotKv db, int database) {
        if (isOrdinary) {
            return db.strict(Codec.binary())
                    .scan(StrictScan.all().withPageSize(1))
                    .findFirst()
                    .isPresent();
        }
        return db.keys(Codec.binary(), Codec.binary())
                .scanContents(Scan.prefix(Codec.binary().inDatabase(database).encode(Bytes.EMPTY))
                        .withPageSize(1)
                        .withoutLargeCollections())
                .findFirst()
                .isPresent();
    }

    private int changed(DatabaseInfo after, String wanted) {
        show(List.of(after));
        if (after.nextRegion().isPresent()) {
            console.say("the handover has not ended, and the database runs no commands. "
                    + "Its end needs a majority of all regions together.");
            return ExitCode.UNKNOWN_OUTCOME;
        } else if (!after.region().equals(wanted)) {
            console.say("the handover was aborted, because a node has not answered or caught up in time. "
                    + "See \"dotkv cluster status\", and try again.");
            return ExitCode.UNAVAILABLE;
        }
        return ExitCode.OK;
    }

    private void show(List<DatabaseInfo> databases) {
        DatabaseReport report = new DatabaseReport(databases);
        switch (output.form()) {
            case TABLE -> report.table().printTo(console.out());
            case JSON -> console.out().println(Json.of(new Fields().with("databases", report.fields())));
            case RAW -> databases.forEach(each -> console.out().println(DatabaseReport.shown(each.region())));
        }
    }
}
