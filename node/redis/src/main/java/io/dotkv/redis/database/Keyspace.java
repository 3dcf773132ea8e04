package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A database as one run of a program sees it. It is used for one call at a time, on the caller's scheduler, where its
 * stages complete too. Unless it {@linkplain #isTentative is tentative}, a worker thread may call it as well, and may
 * then get a stage that is already complete. A failure is an error reply.
 */
public interface Keyspace {

    int database();

    /** What {@code TIME} answers throughout the program: the {@code now} of the first call. */
    Instant time(Instant now);

    /** Runs commands in order, and gives the reply of each. */
    CompletionStage<List<Reply>> run(List<Command> commands);

    default CompletionStage<Reply> run(Command command) {
        return run(List.of(command)).thenApply(List::getFirst);
    }

    /** Runs a command for a caller that can continue on any thread, and spares it the way through the scheduler. */
    default CompletionStage<Reply> call(Command command) {
        return run(command);
    }

    /** Runs commands in order. An error reply fails the stage with a {@link CommandException}. */
    default CompletionStage<List<Reply>> require(List<Command> commands) {
        return run(commands).thenApply(replies -> {
            replies.forEach(Errors::orThrow);
            return replies;
        });
    }

    default CompletionStage<Reply> require(Command command) {
        return run(command).thenApply(Errors::orThrow);
    }

    /**
     * Is called before and while the program lists the keys of a database, which takes time by their number.
     *
     * @throws CommandException if the program may not hold its keys any longer
     */
    default void requireTimeToList() {}

    /**
     * Undoes the changes of a program that the node has cut short, if that is possible. The run then ends with the
     * error.
     */
    default void undoIfPossible(String error) {}

    /** Whether the changes of this run can still be dropped, and the program be run again. */
    boolean isTentative();

    /**
     * Makes the changes so far durable, and visible to scans, before the program goes on. A tentative run applies all
     * its changes or none, and needs no such step. A failure is a {@link CommandException}.
     */
    default CompletionStage<Void> commitSoFar() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Makes sure that no later change survives a fault without the changes so far. It may have to {@link #commitSoFar}.
     */
    default CompletionStage<Void> barrier() {
        return commitSoFar();
    }

    /** A {@link #barrier} only for the next command, which removes an element just copied to another key. */
    default CompletionStage<Void> barrierBefore(Command removal) {
        return barrier();
    }

    /**
     * Keeps an effect until the changes so far are durable. If this returns false, {@link #commitSoFar} and then run
     * the effect.
     */
    default boolean holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
        return false;
    }

    /** Runs an effect once the changes so far are certain: at once, or after the commit, or never. */
    void afterCommit(Runnable effect, long sizeBytes);

    /**
     * Names the client's command of which the next commands are steps, for {@link ChangeListener listeners}; null for
     * none.
     */
    void stepsOf(@Nullable String origin);
}
