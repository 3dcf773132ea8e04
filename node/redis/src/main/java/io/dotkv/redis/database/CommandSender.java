package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands of an available database to the client API, and turns failures into error replies. Here names become
 * {@linkplain DatabaseKeys stored keys}, so no verb may have a key in its arguments or its reply.
 *
 * @param holder of the latches; 0 outside of programs
 */
record CommandSender(Databases databases, int database, Requester caller, long holder) {

    /** Gives what the first commands have done, at least one. The arguments are those of {@link RunCommands}. */
    CompletionStage<List<Executed>> send(List<Command> commands, long instantMillis, @Nullable StagedWrites staged) {
        return caller.execute(operation(commands, instantMillis, staged))
                .thenCompose(result -> maySplit(commands, result)
                        ? send(firstHalf(commands), instantMillis, staged)
                        : CompletableFuture.completedFuture(executed(commands, result)));
    }

    /** The same, but it tells what they have done on any thread. */
    void start(
            List<Command> commands, long instantMillis, @Nullable StagedWrites staged, Consumer<List<Executed>> onEnd) {
        caller.start(operation(commands, instantMillis, staged), result -> {
            if (maySplit(commands, result)) {
                start(firstHalf(commands), instantMillis, staged, onEnd);
            } else {
                onEnd.accept(executed(commands, result));
            }
        });
    }

    /** Tells the result of a {@link CommitCommands} on any thread. Staged changes take effect even if it is refused. */
    void commit(StagedWrites staged, long instantMillis, Consumer<Result<Integer>> onEnd) {
        caller.start(
                new CommitCommands(
                        staged, databases.settings().level(), holder, instantMillis, databases.deadlineNanos()),
                result -> onEnd.accept(
                        result instanceof Result.Failed<Integer> failed && !staged.isWhole()
                                ? new Result.Unknown<>(failed.failure())
                                : result));
    }

    private RunCommands operation(List<Command> commands, long instantMillis, @Nullable StagedWrites staged) {
        return new RunCommands(
                database == 0 ? commands : commands.stream().map(this::stored).toList(),
                databases.settings().level(),
                caller.newId(),
                holder,
                instantMillis,
                staged,
                false,
                databases.deadlineNanos());
    }

    /** Whether the commands were denied together, although some of them may be allowed. */
    private static boolean maySplit(List<Command> commands, Result<?> result) {
        return commands.size() > 1
                && result instanceof Result.NotApplied<?>(Failure failure)
                && failure.reason() == Failure.Reason.DENIED;
    }

    private static List<Command> firstHalf(List<Command> commands) {
        return commands.subList(0, commands.size() / 2);
    }

    private Command stored(Command command) {
        return new Command(command.verb(), DatabaseKeys.stored(database, command.key()), command.arguments());
    }

    /** Gives the replies to any number of commands on latches. */
    CompletionStage<List<Reply>> sendAll(List<Command> commands) {
        return new DirectKeyspace(databases, database, (some, _) -> send(some, 0, null)).run(commands);
    }

    private static List<Executed> executed(List<Command> commands, Result<List<Result<Executed>>> ofAll) {
        if (ofAll instanceof Result.Failed<?> failed) {
            return commands.stream().map(each -> Errors.executed(each, failed)).toList();
        }
        List<Result<Executed>> results = ofAll.orElseThrow();
        List<Executed> all = new ArrayList<>(results.size());
        for (Result<Executed> result : results) {
            all.add(
                    switch (result) {
                        case Result.Done<Executed>(Executed done) -> done;
                        case Result.Failed<Executed> failed -> Errors.executed(commands.get(all.size()), failed);
                    });
        }
        return all;
    }
}
