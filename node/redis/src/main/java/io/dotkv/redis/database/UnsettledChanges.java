package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a script that are not durable yet, and the notifications and messages that wait for them. One thread
 * at a time.
 */
final class UnsettledChanges {

    private static final long MAX_EFFECT_BYTES = 1 << 20;

    private final CommandSender sender;
    private final StagedWrites staged = new StagedWrites();
    private final Queue<Supplier<CompletionStage<?>>> effects = new ArrayDeque<>();
    private long effectBytes;
    private int copies = Integer.MAX_VALUE;

    UnsettledChanges(CommandSender sender) {
        this.sender = sender;
    }

    StagedWrites staged() {
        return staged;
    }

    boolean isFull() {
        return effectBytes >= MAX_EFFECT_BYTES || staged.isFull();
    }

    void holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
        effects.add(effect);
        effectBytes += sizeBytes;
    }

    /** Holds back what listeners and blocked clients hear of a command. */
    void executed(Command command, Executed executed, @Nullable String origin) {
        if (executed.effect() != Executed.Effect.NONE) {
            // While the cluster is being upgraded, nothing is staged, and each change has its copies already.
            copies = executed.copies() == 0 ? copies : Math.min(copies, executed.copies());
            holdBack(() -> tell(command, executed, origin), command.sizeBytes() + Reply.weightBytes(executed.reply()));
        }
    }

    private CompletionStage<?> tell(Command command, Executed executed, @Nullable String origin) {
        sender.databases()
                .executed(
                        sender.caller(),
                        sender.database(),
                        command,
                        new Executed(executed.reply(), executed.effect(), copies),
                        origin);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Commits the changes, and then runs the effects in order. A failure is a {@link CommandException}, and drops the
     * effects.
     */
    CompletionStage<Void> settle(long instantMillis) {
        if (staged.all().isEmpty()) {
            return runEffects();
        }
        Databases databases = sender.databases();
        CommitCommands commit = new CommitCommands(
                staged, databases.settings().level(), sender.holder(), instantMillis, databases.deadlineNanos());
        return sender.caller().execute(commit).thenCompose(result -> {
            // Staged changes take effect even if their commit is refused.
            copies = Math.min(
                    copies,
                    Errors.orThrow(
                            result instanceof Result.Failed<Integer> failed
                                    ? new Result.Unknown<>(failed.failure())
                                    : result));
            return runEffects();
        });
    }

    private CompletionStage<Void> runEffects() {
        return Requester.repeat(() -> effects.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.completedFuture(effects.remove())
                        .thenCompose(effect -> effect.get())
                        .handle((_, _) -> true));
    }
}
