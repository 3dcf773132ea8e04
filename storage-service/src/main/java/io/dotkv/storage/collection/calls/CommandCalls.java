package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.Latches;
import io.dotkv.storage.collection.NotServedException;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Begins the commands that coordinators send. Commands on latches, and reads of small keys in memory, are answered on
 * the caller's thread, unless they could overtake a write or a waiter. All others go to the shard. Any thread; never
 * blocks.
 */
public final class CommandCalls {

    private final CommandTask.Shared shared;
    private final BooleanSupplier hasRoom;
    private final Clock clock;
    private final MemberLoads loads = new MemberLoads();

    public CommandCalls(
            Quarantine quarantine, BooleanSupplier hasRoom, Caches caches, Clock clock, StagedPrograms programs) {
        this.shared =
                new CommandTask.Shared(quarantine, new RecentExecutions(), caches, new HomeDrain(clock), programs);
        this.clock = clock;
        this.hasRoom = hasRoom;
    }

    public CompletionStage<Outcome<List<Execution>>> call(StorageState state, Requests.Execute request) {
        Command first = request.commands().getFirst();
        shared.programs().called(request);
        if (first.verb().equals(Verbs.COMMIT)) {
            return shared.drain().refuses(state, request)
                    ? CompletableFuture.completedFuture(Outcome.refused(state.homeMoves()))
                    : CommitTask.start(state, request, shared);
        } else if (first.verb().equals(Verbs.REPLICATED)) {
            shared.programs().replicated(first);
            return CompletableFuture.completedFuture(replying(Reply.OK));
        } else if (first.verb().equals(Verbs.UNREPLICATED)) {
            return CompletableFuture.completedFuture(replying(Reply.array(shared.programs().unreplicated().stream()
                    .map(writes -> Reply.of(writes.encode()))
                    .toList())));
        } else if (first.verb().equals(Verbs.REPORT_LOAD)) {
            return CompletableFuture.completedFuture(replying(reportLoad(first)));
        } else if (first.verb().equals(Verbs.DRAIN)) {
            return request.placement() < state.placement()
                    ? CompletableFuture.completedFuture(Outcome.refused(state.stale(request.placement())))
                    : shared.drain()
                            .drain(state, request.placement())
                            .thenApply(isDrained -> replying(Reply.of(isDrained)));
        }
        List<Execution> done =
                shared.drain().refuses(state, request) || writes(request) ? List.of() : runAtOnce(state, request);
        // A drain that has begun in between may not have seen the latches that were just taken.
        if (shared.drain().refuses(state, request)) {
            return CompletableFuture.completedFuture(Outcome.refused(state.homeMoves()));
        } else if (!done.isEmpty()) {
            return CompletableFuture.completedFuture(Outcome.done(done));
        }
        return switch (state.find(
                request.commands().getFirst().key(),
                request.placement(),
                Vote.needed(request.mode().isLocal()))) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                CommandTask task = new CommandTask(found, request, shared, hasRoom.getAsBoolean());
                task.submit();
                yield task.answer();
            }
        };
    }

    /** The reads before a write go to the shard with it, so that they cost no call of their own. */
    private static boolean writes(Requests.Execute request) {
        for (int at = 0; at < request.commands().size(); at++) {
            if (request.commands().get(at).verb().writes()) {
                return true;
            }
        }
        return false;
    }

    private Reply reportLoad(Command report) {
        try {
            CommandException.unless(report.verb().takes(report.arguments().size()), "ERR a load has two numbers");
            return Reply.of(loads.report(
                    Argument.integer(report.arguments().getFirst()),
                    Argument.integer(report.arguments().getLast()),
                    clock.monotonicNanos()));
        } catch (CommandException e) {
            return e.reply();
        }
    }

    private static Outcome<List<Execution>> replying(Reply reply) {
        return Outcome.done(List.of(Execution.unchanged(reply)));
    }

    private List<Execution> runAtOnce(StorageState state, Requests.Execute request) {
        List<Execution> done = new ArrayList<>();
        long bytes = 0;
        for (Command command : request.commands()) {
            CommandId id = request.id().plus(done.size());
            Reply reply = bytes > CommandTask.ANSWER_BYTES
                    ? null
                    : command.isLatchOperation()
                            ? latchAtOnce(state, request, command)
                            : readAtOnce(state, request, command, id);
            if (reply == null) {
                break;
            }
            bytes += Reply.weightBytes(reply);
            done.add(Execution.unchanged(reply));
            shared.caches().ran(command, id, done.getLast());
        }
        return done;
    }

    private static @Nullable Reply latchAtOnce(StorageState state, Requests.Execute request, Command command) {
        if (state.actor() == null
                || !(state.find(
                                command.key(),
                                request.placement(),
                                Vote.needed(request.mode().isLocal()))
                        instanceof StorageState.Found found)) {
            return null;
        }
        Latches latches = found.replica().commands().latches();
        try {
            return latches.hasWaiters() && command.verb().latching().takes()
                    ? null
                    : LatchCommands.run(
                            command, request.holder(), latches, found.shard().clock(), state.shardCount());
        } catch (NotServedException e) {
            return null;
        }
    }

    private static boolean needsShard(Command command) {
        return command.verb().writes()
                || Caches.asksForUse(command)
                || command.verb().equals(Verbs.VERSION)
                || command.verb().equals(Verbs.CONFIRM);
    }

    /* Other replicas may have acknowledged a write that waits in the shard. A holder announces a write before it
     * releases the key. */
    private @Nullable Reply readAtOnce(StorageState state, Requests.Execute request, Command command, CommandId id) {
        if (request.holder() != 0
                || needsShard(command)
                || !(state.find(
                                command.key(),
                                request.placement(),
                                Vote.needed(request.mode().isLocal()))
                        instanceof StorageState.Found found)) {
            return null;
        }
        CommandRunner runner = found.replica().commands();
        long holds = countHolds(runner);
        try {
            Row row = runner.latches().blocks(command.key(), 0)
                            || runner.claims().has(command.key())
                            || shared.programs().undecided(command.key()) != null
                            || found.shard().mayHaveWriteOf(command.key())
                    ? null
                    : found.replica().read(command.key(), true);
            return row == null
                            || row.leaves().size() > CommandRunner.SMALL_LEAVES
                            || LargeCollections.hasHead(row)
                            || found.replica().knowsNothing()
                            || shared.programs().undecided(command.key()) != null
                            || countHolds(runner) != holds
                    ? null
                    : runner.read(
                            command,
                            row,
                            id,
                            CommandSteps.instantOf(
                                    request, found.shard().clock().wallMillis(), 0));
        } catch (DamagedRowException | EngineException e) {
            return null;
        }
    }

    /**
     * A number that grows when a latch or a claim is taken, and when a program is undone. If it grows during a read
     * without a lock, the row may show what a holder hides, even if that holder has gone again.
     */
    private long countHolds(CommandRunner runner) {
        return runner.latches().taken()
                + runner.claims().taken()
                + shared.programs().undone();
    }
}
