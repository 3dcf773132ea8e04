package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a script that are not durable yet, and the notifications and messages that wait for them. One thread
 * at a time.
 */
final class UnsettledChanges {

    private static final long MAX_EFFECT_BYTES = 1 << 20;

    private final CommandSender sender;
    private final boolean isOfScript;

    private final Queue<Supplier<CompletionStage<?>>> effects = new ArrayDeque<>();

    /** The keys with staged changes other than postponed removals. */
    private final Set<Key> written = new HashSet<>();

    private StagedWrites staged;
    private long effectBytes;
    private int copies = Integer.MAX_VALUE;

    UnsettledChanges(CommandSender sender, boolean isOfScript) {
        this.sender = sender;
        this.isOfScript = isOfScript;
        this.staged = new StagedWrites(isOfScript);
    }

    StagedWrites staged() {
        return staged;
    }

    boolean hasRoomForEffects() {
        return effectBytes < MAX_EFFECT_BYTES;
    }

    /** Whether a change of this key could survive a fault without the staged change of another key. */
    boolean canBeOvertakenAt(Key key) {
        return !staged.isOrdered() && written.size() > (written.contains(key) ? 1 : 0);
    }

    void holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
        effects.add(effect);
        effectBytes += sizeBytes;
    }

    /** Holds back what listeners and blocked clients hear of a command. */
    void executed(Command command, Executed executed, @Nullable String origin) {
        if (executed.effect() != Executed.Effect.NONE) {
            written.add(command.key());
            // While the cluster is being upgraded, nothing is staged, and each change has its copies already.
            copies = executed.copies() == 0 ? copies : Math.min(copies, executed.copies());
            holdBack(() -> tell(command, executed, origin), command.sizeBytes() + Reply.weightBytes(executed.reply()));
        }
    }

    /** The same for a postponed removal, of which nobody hears if it is given up. */
    void planned(Command command, Executed executed, @Nullable String origin, BooleanSupplier isGivenUp) {
        holdBack(
                () -> isGivenUp.getAsBoolean()
                        ? CompletableFuture.completedFuture(null)
                        : tell(command, executed, origin),
                command.sizeBytes() + Reply.weightBytes(executed.reply()));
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
        return commit(instantMillis).thenCompose(_ -> runEffects());
    }

    /** Commits the changes so far, and keeps the effects. */
    CompletionStage<Void> commit(long instantMillis) {
        written.clear();
        if (staged.all().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Databases databases = sender.databases();
        CommitCommands commit = new CommitCommands(
                staged, databases.settings().level(), sender.holder(), instantMillis, databases.deadlineNanos());
        staged = new StagedWrites(isOfScript);
        return sender.caller().execute(commit).thenAccept(result -> {
            // Staged changes take effect even if their commit is refused.
            copies = Math.min(
                    copies,
                    Errors.orThrow(
                            result instanceof Result.Failed<Integer> failed
                                    ? new Result.Unknown<>(failed.failure())
                                    : result));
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
