package io.dotkv.redis.database;

import com.google.common.base.Throwables;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error replies for failures of the client API. */
public final class Errors {

    /** The beginning of the reply of a killed script or function. */
    public static final String KILLED = "ERR Script killed by user with ";

    /** Begins the error of a script that was ended because all scripts together have too little memory. */
    public static final String SCRIPTS_LACK_MEMORY = "OOM the scripts of this node need more than ";

    /** Begins the error of a script that has not begun for that reason. */
    public static final String TOO_MANY_SCRIPTS = "BUSY too many scripts are running on this node";

    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

    private Errors() {}

    /** Whether a script has failed only because of the memory that other scripts hold. */
    static boolean isOfOtherScripts(String error) {
        return error.startsWith(SCRIPTS_LACK_MEMORY) || error.startsWith(TOO_MANY_SCRIPTS);
    }

    public static Reply crossSlot(int strictDatabase) {
        return new Reply.Failed("CROSSSLOT Keys in request don't hash to the same slot." + inStrict(strictDatabase));
    }

    /** The end of an error that only the strict database gives. */
    public static String inStrict(int strictDatabase) {
        return " Database " + strictDatabase + " is the strict one. " + KeyspaceSettings.adviceFor(strictDatabase);
    }

    public static Reply.Failed of(Result.Failed<?> failed) {
        Failure failure = failed.failure();
        String text = failure.message() + " (" + failure.name() + ")";
        if (failed instanceof Result.Unknown<?>) {
            return Reply.Failed.unknown("The outcome is unknown. " + text);
        }
        return switch (failure.code()) {
            case UNAUTHENTICATED -> new Reply.Failed("NOAUTH " + text);
            case PERMISSION_DENIED -> new Reply.Failed("NOPERM " + text);
            case RESOURCE_EXHAUSTED, UNAVAILABLE, DEADLINE_EXCEEDED, ABORTED -> Reply.Failed.notApplied(text);
            case FAILED_PRECONDITION ->
                failure.reason() == Failure.Reason.NO_CLUSTER
                        ? Reply.Failed.notApplied(text)
                        : new Reply.Failed("ERR " + text);
            case INVALID_ARGUMENT, INTERNAL -> new Reply.Failed("ERR " + text);
        };
    }

    /** The reply for what a handler has thrown. Anything but a {@link CommandException} is a defect, and is logged. */
    public static Reply.Failed of(Throwable thrown) {
        if (Throwables.getRootCause(thrown) instanceof CommandException refusal) {
            return refusal.reply();
        }
        return of(new Result.Unknown<>(defect(thrown)));
    }

    /**
     * Whether a reply is an error with this code. To recognize a fault, use the reply's {@link Reply.Cause} instead.
     */
    public static boolean hasCode(Reply reply, String code) {
        return reply instanceof Reply.Failed(String text, var _) && text.startsWith(code);
    }

    /** Logs an unexpected exception, and returns the failure to report for it. */
    public static Failure defect(@Nullable Throwable thrown) {
        LOG.error("A Redis command failed", thrown);
        return Failure.INTERNAL;
    }

    /** @throws CommandException if the reply is an error */
    public static Reply orThrow(Reply reply) {
        if (reply instanceof Reply.Failed error) {
            throw new CommandException(error);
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

    /** Turns an error that says "not applied" into an unknown outcome, for a command that has taken effect in part. */
    public static Reply partly(Reply reply) {
        return reply instanceof Reply.Failed error && error.cause() == Reply.Cause.NOT_APPLIED
                ? Reply.Failed.unknown("The command was applied in part. " + error.sentence())
                : reply;
    }

    /** The result of a request whose operation has failed. The outcome of a read is never unknown. */
    static Executed executed(KeyRequest request, Result.Failed<?> failed) {
        Reply reply = of(request.writes() ? failed : new Result.NotApplied<>(failed.failure()));
        return new Executed(reply, Executed.Effect.NONE, 0);
    }
}
