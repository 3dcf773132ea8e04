package io.dotkv.replication.api;

import io.dotkv.commands.Command;
import io.dotkv.kernel.DatabaseKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster refuses while one of its nodes lacks {@link io.dotkv.kernel.Feature#REDIS_FAMILIES}. Such a node would
 * take a new verb for a malformed call, and a new row for an internal or damaged one.
 */
public final class UpgradeGate {
    private UpgradeGate() {}

    /** @param subject what is refused, such as {@code The command XADD} */
    public static Failure refusal(String subject) {
        return new Failure(
                Failure.Reason.UPGRADE_UNFINISHED,
                subject + " needs all nodes to run format 5; finish the upgrade. Nothing was done.");
    }

    public static Failure refusal(Command command) {
        return refusal("The command '" + command.verb() + "'");
    }

    /** Why an operation has no {@link #oldPart}. */
    public static Failure refusal(Operation<?> operation) {
        int database = operation.access().stream()
                .mapToInt(Access::database)
                .findFirst()
                .orElse(0);
        if (database != 0) {
            return refusal("Database " + database);
        }
        return operation instanceof RunCommands run ? refusal(run.commands().getFirst()) : refusal("This request");
    }

    /** As much of an operation as older nodes understand; null if nothing. Commands end before the first new one. */
    public static @Nullable Operation<?> oldPart(Operation<?> operation) {
        if (operation instanceof RunCommands run && !run.commands().isEmpty()) {
            List<Command> old = run.commands().stream()
                    .takeWhile(command -> !command.isNew() && DatabaseKeys.databaseOf(command.key()) == 0)
                    .toList();
            return old.isEmpty() ? null : run.with(old, run.id(), run.holder());
        }
        boolean staysHere = operation instanceof Operation.Authorize || operation instanceof Operation.Invalid;
        return staysHere || !operation.isNew() ? operation : null;
    }
}
