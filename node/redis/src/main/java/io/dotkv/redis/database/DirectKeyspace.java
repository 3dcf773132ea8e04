package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A database as one run of a program sees it. Each command is sent and takes effect as the program runs it, instead of
 * being collected until the program ends.
 */
class DirectKeyspace implements Keyspace {

    private final Databases databases;
    private final int database;
    private final Requester caller;
    private final Sender sender;

    private @Nullable String origin;
    private @Nullable Instant time;
    private boolean mayHaveChanged;

    /**
     * Runs commands in order, and may stop after any of them. The stage gives the results of those that have run, at
     * least one; the others have not begun. {@code origin} names the client's command, such as {@code rename}, if these
     * commands are its steps, and is otherwise null.
     */
    @FunctionalInterface
    interface Sender {
        CompletionStage<List<Executed>> send(List<Command> commands, @Nullable String origin);
    }

    DirectKeyspace(Databases databases, int database, Requester caller, Sender sender) {
        this.caller = caller;
        this.databases = databases;
        this.database = database;
        this.sender = sender;
    }

    /**
     * Runs a program. If the program may have changed something that a fault would not undo, an error that says "not
     * applied" would be untrue, so it becomes an unknown outcome.
     */
    CompletionStage<Reply> carryOut(KeyProgram program) {
        return caller.guard(() -> program.run(this))
                .thenApply(reply -> mayHaveChanged && !isUndoable() ? Errors.partly(reply) : reply);
    }

    /** Whether a fault would undo all changes that the program has made so far. */
    boolean isUndoable() {
        return false;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public CompletionStage<List<Reply>> run(List<Command> commands) {
        return Placeholders.run(databases, commands, this::runOnKeys);
    }

    @Override
    public CompletionStage<Reply> call(Command command) {
        return KeyNames.isPlaceholder(command.key())
                ? run(command)
                : start(List.of(command), origin)
                        .thenApply(some -> Replies.bounded(replyOf(some.getFirst()), databases));
    }

    /** Runs commands in order, and may stop after any of them. The stage may complete on any thread. */
    CompletionStage<List<Executed>> start(List<Command> commands, @Nullable String ofCommand) {
        return sender.send(commands, ofCommand);
    }

    private Reply replyOf(Executed executed) {
        noteChange(executed);
        return executed.reply();
    }

    void noteChange(Executed executed) {
        mayHaveChanged |=
                executed.effect() != Executed.Effect.NONE || Reply.hasCause(executed.reply(), Reply.Cause.UNKNOWN);
    }

    private CompletionStage<List<Reply>> runOnKeys(List<Command> commands) {
        Replies replies = new Replies(databases, caller);
        return Requester.repeat(() -> {
                    int from = replies.size();
                    if (from == commands.size()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    int to = endOfCall(commands, from);
                    return sender.send(commands.subList(from, to), origin).thenApply(some -> {
                        some.forEach(each -> replies.add(replyOf(each)));
                        return true;
                    });
                })
                .whenComplete((_, _) -> replies.release())
                .thenApply(_ -> replies.list());
    }

    /** The exclusive end index of the commands that the sender gets at once. */
    int endOfCall(List<Command> commands, int from) {
        return Database.endOfCall(commands, from);
    }

    @Override
    public Instant time(Instant now) {
        if (time == null) {
            time = now;
        }
        return time;
    }

    @Override
    public boolean isTentative() {
        return false;
    }

    @Override
    public void afterCommit(Runnable effect, long sizeBytes) {
        effect.run();
    }

    @Override
    public void stepsOf(@Nullable String name) {
        origin = name;
    }
}
