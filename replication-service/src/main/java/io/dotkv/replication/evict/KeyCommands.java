package io.dotkv.replication.evict;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.command.CommandRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the layer's own commands, whose order does not matter. Any thread. */
final class KeyCommands {
    private final CommandRequests requests;
    private final Supplier<RandomSource> random;

    KeyCommands(CommandRequests requests, Supplier<RandomSource> random) {
        this.requests = requests;
        this.random = random;
    }

    /** Runs commands, and tells the keys that they have deleted at the level. A failed command is not repeated. */
    CompletionStage<?> run(List<Command> commands, Consistency level, long deadlineNanos, Consumer<Key> onDeleted) {
        return CompletableFuture.allOf(Lists.partition(commands, RunCommands.MAX_COMMANDS).stream()
                .map(some -> requests.runInAnyOrder(new RunCommands(some, level, newId(), 0, false, deadlineNanos))
                        .thenAccept(results -> {
                            for (int at = 0; at < results.size(); at++) {
                                if (results.get(at) instanceof Result.Done<Executed>(Executed done)
                                        && done.hasDeleted()) {
                                    onDeleted.accept(some.get(at).key());
                                }
                            }
                        })
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private synchronized CommandId newId() {
        return new CommandId(random.get().nextLong(), random.get().nextLong());
    }
}
