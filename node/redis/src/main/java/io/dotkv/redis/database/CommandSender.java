package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
        RunCommands operation = new RunCommands(
                database == 0 ? commands : commands.stream().map(this::stored).toList(),
                databases.settings().level(),
                caller.newId(),
                holder,
                instantMillis,
                staged,
                false,
                databases.deadlineNanos());
        return caller.execute(operation).thenCompose(result -> switch (result) {
            case Result.Done<List<Result<Executed>>>(List<Result<Executed>> results) ->
                CompletableFuture.completedFuture(executed(commands, results));
            case Result.NotApplied<?>(Failure failure)
            when commands.size() > 1 && failure.reason() == Failure.Reason.DENIED ->
                // Some of them may be allowed.
                send(commands.subList(0, commands.size() / 2), instantMillis, staged);
            case Result.Failed<?> failed ->
                CompletableFuture.completedFuture(commands.stream()
                        .map(each -> Errors.executed(each, failed))
                        .toList());
        });
    }

    private Command stored(Command command) {
        return new Command(command.verb(), DatabaseKeys.stored(database, command.key()), command.arguments());
    }

    /** Gives the replies to any number of commands on latches. */
    CompletionStage<List<Reply>> sendAll(List<Command> commands) {
        return new DirectKeyspace(databases, database, (some, _) -> send(some, 0, null)).run(commands);
    }

    private static List<Executed> executed(List<Command> commands, List<Result<Executed>> results) {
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
