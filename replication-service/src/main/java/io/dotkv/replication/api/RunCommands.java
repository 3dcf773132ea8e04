package io.dotkv.replication.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.storage.api.Requests;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands and latch requests on ordinary keys, in order. Each runs atomically at the preferred replica of its
 * key, and its change is then sent to the other replicas.
 *
 * <p>The answer has the results of the first commands, at least one. The other commands have not begun. The operation
 * stops early after a failure, when the replies are large, or when a tenth of the time until the deadline has passed.
 * An error reply does not count as a failure.
 *
 * @param id the id of the first command; the others have the ids {@linkplain CommandId#plus after it}
 * @param holder 0, or a random number that names a program. Each key that the program touches is latched: the commands
 *     of others wait until the program {@linkplain LatchRequest releases} the key, or has not touched it for
 *     {@value #LATCH_MILLIS} ms. Latches are in the memory of the preferred replica, so a fault ends them
 * @param instantMillis the wall time at which the commands take place, so that no key expires between the commands of a
 *     program; 0 for the present time of each replica
 * @param staged null if the results wait until the changes have reached the level. Otherwise a result may come as soon
 *     as its command has run. The change is then added to {@code staged}, and counts only after {@link CommitCommands}
 * @param mayBeRetry whether the client chose the id, and may have sent it before
 * @param isRetry whether the client has said that it has sent the id before
 * @param epochs collects the epochs of a program; null if the commands rely on no earlier ones
 * @param needsDeltas whether the result of each change must have its {@linkplain Executed#delta delta}
 * @param maxReplyBytes the memory that the caller has reserved for the replies. A command with a larger reply may fail
 *     with {@link Failure.NeedsRoom}, and no later write has then begun
 * @param isWhole whether the commands must all run in one step, as {@link Requests.Execute.Option#WHOLE} says. There
 *     may then be {@value #MAX_WHOLE_WRITES} writes, or any number of reads
 */
public record RunCommands(
        List<? extends KeyRequest> requests,
        Consistency level,
        CommandId id,
        long holder,
        long instantMillis,
        @Nullable StagedWrites staged,
        boolean mayBeRetry,
        boolean isRetry,
        long deadlineNanos,
        @Nullable ProgramEpochs epochs,
        boolean needsDeltas,
        long maxReplyBytes,
        boolean isWhole)
        implements Operation<List<Result<Executed>>> {

    public static final long LATCH_MILLIS = Requests.Execute.LATCH_MILLIS;

    /** The most commands of one operation. */
    public static final int MAX_COMMANDS = 256;

    public static final int MAX_WHOLE_WRITES = 1_024;

    /** For a caller that has reserved nothing for the replies. */
    public RunCommands(
            List<? extends KeyRequest> requests,
            Consistency level,
            CommandId id,
            long holder,
            long instantMillis,
            @Nullable StagedWrites staged,
            boolean mayBeRetry,
            boolean isRetry,
            long deadlineNanos,
            @Nullable ProgramEpochs epochs,
            boolean needsDeltas) {
        this(
                requests,
                level,
                id,
                holder,
                instantMillis,
                staged,
                mayBeRetry,
                isRetry,
                deadlineNanos,
                epochs,
                needsDeltas,
                Long.MAX_VALUE,
                false);
    }

    public RunCommands(
            List<? extends KeyRequest> requests,
            Consistency level,
            CommandId id,
            long holder,
            long instantMillis,
            @Nullable StagedWrites staged,
            boolean mayBeRetry,
            long deadlineNanos) {
        this(requests, level, id, holder, instantMillis, staged, mayBeRetry, false, deadlineNanos, null, true);
    }

    /** Commands that run at each replica's present time, and whose changes are not staged for a later commit. */
    public RunCommands(
            List<? extends KeyRequest> requests,
            Consistency level,
            CommandId id,
            long holder,
            boolean mayBeRetry,
            long deadlineNanos) {
        this(requests, level, id, holder, 0, null, mayBeRetry, deadlineNanos);
    }

    public RunCommands with(List<? extends KeyRequest> others, CommandId firstId, long otherHolder) {
        return new RunCommands(
                others,
                level,
                firstId,
                otherHolder,
                instantMillis,
                staged,
                mayBeRetry,
                isRetry,
                deadlineNanos,
                epochs,
                needsDeltas,
                maxReplyBytes,
                isWhole);
    }

    public RunCommands retry(boolean marked) {
        return new RunCommands(
                requests,
                level,
                id,
                holder,
                instantMillis,
                staged,
                mayBeRetry,
                marked,
                deadlineNanos,
                epochs,
                needsDeltas,
                maxReplyBytes,
                isWhole);
    }

    /** Whether the caller has reserved memory for the replies. Otherwise the coordinator does, and waits for it. */
    public boolean hasReserved() {
        return maxReplyBytes != Long.MAX_VALUE;
    }

    /** A copy in which no command fails for the size of its reply. */
    public RunCommands withAnyReplies() {
        return withMaxReplyBytes(Long.MAX_VALUE);
    }

    public RunCommands withMaxReplyBytes(long bytes) {
        return new RunCommands(
                requests,
                level,
                id,
                holder,
                instantMillis,
                staged,
                mayBeRetry,
                isRetry,
                deadlineNanos,
                epochs,
                needsDeltas,
                bytes,
                isWhole);
    }

    @Override
    public List<Access> access() {
        return requests.stream().map(RunCommands::accessOf).toList();
    }

    /** The role that a request needs for its key. */
    public static Access accessOf(KeyRequest request) {
        if (PartitionFlush.is(request)) {
            return Access.Role.READ_WRITE.on(DatabaseKeys.databaseOf(request.key()), Bytes.EMPTY);
        }
        Access.Role role = switch (request) {
            case LatchRequest _ -> Access.Role.READ_OR_WRITE;
            case Command command ->
                switch (command.effect()) {
                    case READ -> Access.Role.READ;
                    case WRITE -> Access.Role.WRITE;
                    case READ_WRITE -> Access.Role.READ_WRITE;
                };
        };
        return role.onStored(request.key().bytes());
    }

    /**
     * The result that stands for all commands of an operation in logs, traces and metrics: the first failure of a
     * command, or else the result of the operation.
     */
    public static @Nullable Result<?> summaryOf(@Nullable Result<?> result) {
        if (result instanceof Result.Done<?>(List<?> parts)) {
            for (Object part : parts) {
                if (part instanceof Result.Failed<?> failed
                        && !(failed.failure().detail() instanceof Failure.NeedsRoom)) {
                    return failed;
                }
            }
        }
        return result;
    }

    @Override
    public String requestId() {
        return id.toString();
    }

    @Override
    public boolean isFollowUp() {
        return holder != 0
                && requests.stream()
                        .allMatch(request -> request instanceof Command command
                                ? command.verb().equals(Verbs.REMOVE)
                                : LatchRequest.keepsOrReleases(request));
    }
}
