package io.dotkv.redis.database;

import com.google.common.base.Throwables;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.redis.ErrorCodes;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error replies for failures of the client API. */
public final class Errors {

    /** The code of a command that has changed nothing, and can be sent again. */
    public static final String NOT_APPLIED = ErrorCodes.NOT_APPLIED;

    /** The code of a write that may have taken effect, or may take effect later. */
    public static final String UNKNOWN = ErrorCodes.UNKNOWN;

    public static final Reply CROSSSLOT = new Reply.Failed(
            "CROSSSLOT Keys in request don't hash to the same slot. This is the strict database: select another one, or move it with "
                    + "the option --redis-strict-database of the nodes");

    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    private Errors() {}

    public static Reply of(Result.Failed<?> failed) {
        Failure failure = failed.failure();
        String code = failed instanceof Result.Unknown<?>
                ? UNKNOWN + " The outcome is unknown."
                : switch (failure.code()) {
                    case UNAUTHENTICATED -> "NOAUTH";
                    case PERMISSION_DENIED -> "NOPERM";
                    case RESOURCE_EXHAUSTED, UNAVAILABLE, DEADLINE_EXCEEDED, ABORTED -> NOT_APPLIED;
                    case FAILED_PRECONDITION -> failure.reason() == Failure.Reason.NO_CLUSTER ? NOT_APPLIED : "ERR";
                    case INVALID_ARGUMENT, INTERNAL -> "ERR";
                };
        return new Reply.Failed(code + " " + failure.message() + " (" + failure.name() + ")");
    }

    /** The reply for what a handler has thrown. Anything but a {@link CommandException} is a defect, and is logged. */
    public static Reply of(Throwable thrown) {
        if (Throwables.getRootCause(thrown) instanceof CommandException refusal) {
            return refusal.reply();
        }
        return of(new Result.Unknown<>(defect(thrown)));
    }

    /** Whether a reply is an error with this code. */
    public static boolean hasCode(Reply reply, String code) {
        return reply instanceof Reply.Failed(String text) && text.startsWith(code);
    }

    /** Logs what should not have been thrown. */
    public static Failure defect(@Nullable Throwable thrown) {
        LOG.error("A Redis command failed", thrown);
        return Failure.INTERNAL;
    }

    /** @throws CommandException if the reply is an error */
    public static Reply orThrow(Reply reply) {
        if (reply instanceof Reply.Failed(String text)) {
            throw new CommandException(text);
        }
        return reply;
    }

    /** @throws CommandException if the operation has failed */
    public static <T> T orThrow(Result<T> result) {
        if (result instanceof Result.Failed<T> failed) {
            orThrow(of(failed));
        }
        return result.orElseThrow();
    }

    /** The reply of a command of which some steps have taken effect. It cannot say that nothing was applied. */
    public static Reply partly(Reply reply) {
        return reply instanceof Reply.Failed(String text) && text.startsWith(NOT_APPLIED)
                ? new Reply.Failed(UNKNOWN + " The command was applied in part." + text.substring(NOT_APPLIED.length()))
                : reply;
    }

    /** A command whose operation has failed. The outcome of a read is never unknown. */
    static Executed executed(Command command, Result.Failed<?> failed) {
        Reply reply = of(command.verb().writes() ? failed : new Result.NotApplied<>(failed.failure()));
        return new Executed(reply, Executed.Effect.NONE, 0);
    }

    /**
     * The error of a command that gets no memory for its work. To try again only helps if the command fits by itself.
     *
     * @param neededBytes all that it would hold, with its request
     */
    public static CommandException noRoom(String what, long neededBytes, ByteBudget room) {
        return new CommandException(
                neededBytes + ByteBudget.SMALL_BYTES <= room.maxBytes()
                        ? NOT_APPLIED + " The node has no room for the " + what + ". (OVERLOADED)"
                        : "ERR the " + what + " needs more than the " + (room.maxBytes() >> 20)
                                + " MiB that this node has for requests: work in parts, or raise --memory-mib");
    }
}
