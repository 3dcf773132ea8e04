package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A database as one run of a program sees it. Failures are error replies.
 *
 * <p>Make one call at a time, on the scheduler of the {@link Requester} that has started the program. The returned
 * stages complete there too. Unless the run {@linkplain #isTentative is tentative}, a {@code WorkerThread} (a thread
 * that may wait for the disk) may call as well, and may then get a stage that is already complete.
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

    /** Runs a command, and may complete on any thread. That saves the switch to the requester's scheduler. */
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
     * Is called before and while the program lists the keys of a database, which takes long if there are many. Other
     * clients wait for the program's latches meanwhile, so the call puts a time limit on those latches.
     *
     * @throws CommandException if the program may not hold its latches any longer
     */
    default void requireTimeToList() {}

    /**
     * Is called when the node has stopped a script or a copy at a limit of time or memory. If the run has committed
     * nothing yet, its changes are undone, and it ends with this error.
     */
    default void undoIfPossible(String error) {}

    /** Whether this run's changes can be dropped, and the program be run again. True only in the strict database. */
    boolean isTentative();

    /** The keys that a listing can miss until {@link #commitSoFar}; null if the program must commit before it lists. */
    default @Nullable List<Key> uncommittedKeys() {
        return null;
    }

    /**
     * Makes the changes so far durable, and visible to scans, before the program goes on. A tentative run applies all
     * its changes or none, and needs no such step. A failure is a {@link CommandException}.
     */
    default CompletionStage<Void> commitSoFar() {
        return CompletableFuture.completedFuture(null);
    }

    /** Makes sure that no later change survives a fault without the changes so far, if need be by a commit. */
    default CompletionStage<Void> barrier() {
        return commitSoFar();
    }

    /**
     * A {@link #barrier} that applies only to {@code removal}, the next command. That command removes an element which
     * was just copied to another key. If the run postpones the removal until after its other changes anyway, no commit
     * is needed.
     */
    default CompletionStage<Void> barrierBefore(Command removal) {
        return barrier();
    }

    /**
     * Postpones an effect, such as publishing a message, until the changes so far are durable. If this returns false,
     * the caller must call {@link #commitSoFar} and then run the effect itself.
     */
    default boolean holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
        return false;
    }

    /**
     * Runs an effect once the changes so far can no longer be dropped. A tentative run does so after its commit, or
     * never if it does not commit. Any other run does so at once.
     */
    void afterCommit(Runnable effect, long sizeBytes);

    /**
     * Tells {@link ChangeListener listeners} that the next commands are steps of the client's command with this name.
     * For example, {@code rename} is carried out by other commands on its two keys. Null means that they are not steps
     * of another command.
     */
    void stepsOf(@Nullable String origin);
}
