package io.dotkv.storage.local;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Begins the commands that coordinators send. Reads of small keys in memory are answered on the caller's thread, unless
 * they could overtake a write. All others go to the shard. Any thread; never blocks.
 */
final class CommandCalls {

    private final Quarantine quarantine;
    private final RoomCheck room;
    private final RecentExecutions recent = new RecentExecutions();

    CommandCalls(Quarantine quarantine, RoomCheck room) {
        this.quarantine = quarantine;
        this.room = room;
    }

    CompletionStage<Outcome<List<Execution>>> call(StorageState state, Requests.Execute request) {
        List<Execution> read = readAtOnce(state, request);
        if (!read.isEmpty()) {
            return CompletableFuture.completedFuture(Outcome.done(read));
        }
        return switch (state.find(request.commands().getFirst().key(), request.placement(), true)) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                CommandTask task = new CommandTask(found, request, quarantine, recent, room.isLeft());
                found.shard().submitWrite(task);
                yield task.answer();
            }
        };
    }

    private static List<Execution> readAtOnce(StorageState state, Requests.Execute request) {
        List<Execution> done = new ArrayList<>();
        long bytes = 0;
        for (Command command : request.commands()) {
            Reply reply = request.holder() != 0 || needsShard(command) || bytes > CommandTask.ANSWER_BYTES
                    ? null
                    : readAtOnce(state, request, command, request.id().plus(done.size()));
            if (reply == null) {
                break;
            }
            bytes += Reply.weightBytes(reply);
            done.add(Execution.unchanged(reply));
        }
        return done;
    }

    private static boolean needsShard(Command command) {
        return command.verb().writes() || command.verb().equals(Verbs.VERSION);
    }

    /* Other replicas may have acknowledged a write that waits in the shard. */
    private static @Nullable Reply readAtOnce(
            StorageState state, Requests.Execute request, Command command, CommandId id) {
        if (!(state.find(command.key(), request.placement(), true) instanceof StorageState.Found found)
                || (request.mode().isNamed() && !found.shard().isIdle())) {
            return null;
        }
        CommandRunner runner = found.replica().commands();
        long latched = runner.latches().taken();
        try {
            Row row = runner.latches().blocks(command.key(), 0)
                    ? null
                    : found.replica().read(command.key(), true);
            return row == null
                            || row.leaves().size() > CommandRunner.SMALL_LEAVES
                            || LargeCollections.hasHead(row)
                            || found.replica().knowsNothing()
                            || runner.latches().taken() != latched
                    ? null
                    : runner.read(
                            command,
                            row,
                            id,
                            CommandTask.instantOf(request, found.shard().clock().wallMillis(), 0));
        } catch (DamagedRowException | EngineException e) {
            return null;
        }
    }
}
