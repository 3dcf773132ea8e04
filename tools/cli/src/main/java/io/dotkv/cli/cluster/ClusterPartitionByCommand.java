package io.dotkv.cli.cluster;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.DatabaseInfo;
import io.dotkv.client.admin.cluster.RuleOutcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster partition-by}. */
@Command(
        name = "partition-by",
        description = {
            "Changes how the keys of an empty database are assigned to partitions. All nodes must be up.",
            "By key, they spread evenly. By slot, keys with the same tag stay together, as in a Redis cluster. "
                    + "By database, all keys stay together, as in one Redis."
        })
final class ClusterPartitionByCommand extends WriteCommand {
    static final String RULES = "(key|slot|database)";

    @Parameters(index = "0", paramLabel = "N=RULE", description = "The database and its new rule, such as 2=database.")
    private String wanted = "";

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        UsageException.refuse(
                !wanted.matches("([0-9]|1[0-5])=" + RULES),
                "name a database from 0 to 15, and key, slot or database, as in 2=database");
        int database = Integer.parseInt(wanted.substring(0, wanted.indexOf('=')));
        String rule = wanted.substring(wanted.indexOf('=') + 1);
        try (DotKv db = options.open()) {
            return report(db.admin().cluster().partitionBy(database, rule), rule, console);
        }
    }

    /** Says what has come of a change, and returns the exit code. */
    static int report(RuleOutcome outcome, String rule, Console console) {
        DatabaseInfo after = outcome.database();
        if (after.partitionBy().equals(rule)) {
            console.say("Database " + after.number() + " is partitioned by " + rule + ".");
            return ExitCode.OK;
        } else if (outcome.objection().isEmpty()) {
            console.say("the change has not ended. \"dotkv cluster database\" will show its outcome.");
            return ExitCode.UNKNOWN_OUTCOME;
        }
        console.say("database " + after.number() + " stays partitioned by " + after.partitionBy() + ", because "
                + outcome.objection() + ". A change needs an empty database without writers, and all nodes.");
        return ExitCode.REFUSED;
    }
}
