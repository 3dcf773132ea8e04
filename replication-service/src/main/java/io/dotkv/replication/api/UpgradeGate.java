package io.dotkv.replication.api;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses each operation and command whose {@link Feature} some node of the cluster lacks. Such a node would take an
 * unknown verb for a malformed call, and an unknown row for an internal or damaged one.
 */
public final class UpgradeGate {
    private UpgradeGate() {}

    /** @param subject what is refused, such as {@code The command XADD} */
    public static Failure refusal(String subject, Feature needed) {
        return new Failure(
                Failure.Reason.UPGRADE_UNFINISHED,
                subject + " needs all nodes to run format " + needed.firstFormat()
                        + "; finish the upgrade. Nothing was done.");
    }

    public static Failure refusal(Command command) {
        return refusal("The command '" + command.verb() + "'", command.feature());
    }

    /** Why an operation has no {@link #supportedPart} in a cluster of this format. */
    public static Failure refusal(Operation<?> operation, int format) {
        int database = operation.access().stream()
                .mapToInt(Access::database)
                .findFirst()
                .orElse(0);
        if (database != 0 && !Feature.REDIS_FAMILIES.isIn(format)) {
            return refusal("Database " + database, Feature.REDIS_FAMILIES);
        }
        return operation instanceof RunCommands run
                ? refusal(run.commands().getFirst())
                : refusal("This request", operation.feature());
    }

    /**
     * As much of an operation as nodes of a format understand; null if nothing. Commands end before the first one that
     * needs a later format.
     */
    public static @Nullable Operation<?> supportedPart(Operation<?> operation, int format) {
        if (format >= Feature.CURRENT_FORMAT
                || operation instanceof Operation.Authorize
                || operation instanceof Operation.Invalid
                || operation.feature().isIn(format)) {
            return operation;
        } else if (operation instanceof RunCommands run) {
            List<Command> supported = run.commands().stream()
                    .takeWhile(command -> RunCommands.featureOf(command).isIn(format))
                    .toList();
            return supported.isEmpty() ? null : run.with(supported, run.id(), run.holder());
        }
        return null;
    }
}
