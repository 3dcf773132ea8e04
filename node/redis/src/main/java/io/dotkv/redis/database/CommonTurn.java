package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The turn of one script among those that may deadlock over keys that they do not name. They all take one common latch
 * before any other. The turn only makes deadlocks rare, so a script does not wait long for it, and does not renew it.
 */
final class CommonTurn {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CommandSender sender;
    private final Key key;
    private final CompletionStage<?> held;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    /** @param key any that the script's user may use */
    CommonTurn(CommandSender sender, Key key) {
        this.sender = sender;
        this.key = key;
        Scheduler.Cancellable patience =
                sender.caller().scheduler().schedule(() -> begun.complete(null), PATIENCE_NANOS);
        this.held = sender.send(List.of(Command.of(Verbs.HOLD_COMMON, key)), 0, null)
                .thenRun(() -> {
                    patience.cancel();
                    begun.complete(null);
                });
    }

    CompletionStage<Void> begun() {
        return begun;
    }

    /** The script takes no further latches. */
    void end() {
        var _ = held.thenCompose(_ -> sender.send(List.of(Command.of(Verbs.RELEASE_COMMON, key)), 0, null));
    }
}
