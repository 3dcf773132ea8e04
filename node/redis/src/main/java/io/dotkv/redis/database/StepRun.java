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
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Steps} of one long command. Each step is a task of its own on the caller's scheduler, so the other
 * clients of that scheduler are served in between.
 */
final class StepRun {

    private static final long SPOOLED_BYTES = 8 << 20;

    private final Steps steps;
    private final Iterator<Command> trials;
    private final Databases databases;
    private final Function<Command, CompletionStage<Executed>> send;
    private final Requester caller;
    private final ReplyRoom.Hold hold;
    private @Nullable ItemSpool spool;
    private boolean hasChanged;

    /** @param send runs a step under the latch of its key */
    StepRun(Command command, Databases databases, Requester caller, Function<Command, CompletionStage<Executed>> send) {
        this.steps = Objects.requireNonNull(Steps.of(command, caller.newId().high()));
        this.trials = steps.trials().iterator();
        this.databases = databases;
        this.send = send;
        this.spool = command.writes() ? null : caller.spool();
        this.caller = caller;
        this.hold = caller.room().hold();
    }

    /** The stage completes on any thread. */
    CompletionStage<Reply> run() {
        return Requester.repeat(() -> CompletableFuture.completedFuture(true)
                        .thenComposeAsync(
                                _ -> trials.hasNext() ? tryNext() : spoolOrSend(), caller.scheduler()::execute))
                .whenComplete((_, _) -> hold.close())
                .thenApply(_ -> reply());
    }

    private CompletionStage<Boolean> tryNext() {
        if (databases.tryOnAbsentKey(trials.next()).reply() instanceof Reply.Failed error) {
            steps.fail(error);
        }
        return CompletableFuture.completedFuture(steps.reply() == null);
    }

    private CompletionStage<Boolean> spoolOrSend() {
        if (spool == null || steps.items().sizeBytes() < SPOOLED_BYTES) {
            return sendNext();
        }
        return spool.moveFrom(steps.items(), steps.shape()).thenApply(isMoved -> {
            spool = isMoved ? spool : null;
            hold.resize(steps.heldBytes());
            return true;
        });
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
            hold.resizeReply(steps.heldBytes());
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
