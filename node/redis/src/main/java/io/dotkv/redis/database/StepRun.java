package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.steps.Steps;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs the {@link Steps} of one long command. Each step is a task of its own on the caller's scheduler, so the other
 * clients of that scheduler are served in between.
 */
final class StepRun {

    private final Steps steps;
    private final Iterator<Command> trials;
    private final Databases databases;
    private final Function<Command, CompletionStage<Executed>> send;
    private final ReplyRoom room;
    private boolean hasChanged;

    /** @param send runs a step under the latch of its key */
    StepRun(Command command, Databases databases, Function<Command, CompletionStage<Executed>> send) {
        this.steps = Objects.requireNonNull(Steps.of(command));
        this.trials = steps.trials().iterator();
        this.databases = databases;
        this.send = send;
        this.room = new ReplyRoom(databases);
    }

    /** The stage completes on any thread. */
    CompletionStage<Reply> run(Requester caller) {
        return Requester.repeat(() -> CompletableFuture.completedFuture(true)
                        .thenComposeAsync(_ -> trials.hasNext() ? tryNext() : sendNext(), caller.scheduler()::execute))
                .whenComplete((_, _) -> room.release())
                .thenApply(_ -> reply());
    }

    private CompletionStage<Boolean> tryNext() {
        if (databases.tryOnAbsentKey(trials.next()).reply() instanceof Reply.Failed error) {
            steps.fail(error);
        }
        return CompletableFuture.completedFuture(steps.reply() == null);
    }

    private CompletionStage<Boolean> sendNext() {
        return send.apply(steps.next()).handle((executed, thrown) -> {
            hasChanged |= thrown == null && executed.effect() != Executed.Effect.NONE;
            steps.took(thrown == null ? executed.reply() : Errors.of(thrown));
            if (steps.reply() == null) {
                holdReply();
            }
            return steps.reply() == null;
        });
    }

    private void holdReply() {
        try {
            room.hold(steps.heldBytes());
        } catch (CommandException e) {
            steps.fail(e.reply());
        }
    }

    /** The reply of the whole command. If earlier steps have changed the key, an error says so. */
    private Reply reply() {
        Reply reply = Objects.requireNonNull(steps.reply());
        if (!hasChanged || !(reply instanceof Reply.Failed(String text, var _))) {
            return reply;
        }
        return Reply.isFault(reply)
                ? Errors.partly(reply)
                : new Reply.Failed(text + " (the first steps of the command have been applied)");
    }
}
