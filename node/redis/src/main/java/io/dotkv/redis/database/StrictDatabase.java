package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The strict keys, under one number. Each program is an optimistic transaction on one group. It runs on copies of the
 * keys, and commits if all that it has read still have their versions. Otherwise it runs again, on the values that the
 * refusal brings.
 *
 * <p>A program takes effect at its commit. One that changes nothing takes effect at its only read, or else at a last
 * read that finds the same versions. That holds for error replies too. Commands that only overwrite keys, such as a
 * plain {@code SET}, commit without a read.
 *
 * <p>Source: Kung and Robinson, <i>On Optimistic Methods for Concurrency Control</i>, 1981.
 */
final class StrictDatabase implements Database {

    private static final Failure CONTENDED = new Failure(
            Failure.Reason.DEADLINE, "Nothing was changed: other clients kept the keys busy until the deadline.");

    private final Databases databases;
    private final int number;
    private final GroupTurns turns = new GroupTurns();

    StrictDatabase(Databases databases, int number) {
        this.number = number;
        this.databases = databases;
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public boolean isStrict() {
        return true;
    }

    @Override
    public CompletionStage<List<Executed>> run(Requester caller, List<Command> commands) {
        return send(caller, commands, null);
    }

    @Override
    public CompletionStage<Reply> run(Requester caller, Scope scope, KeyProgram program) {
        if (scope.groups().size() > 1) {
            return scope.isSeparable()
                    ? new DirectKeyspace(
                                    databases,
                                    number,
                                    caller,
                                    (some, origin) ->
                                            caller.room().cover().thenCompose(_ -> send(caller, some, origin)))
                            .carryOut(program)
                    : CompletableFuture.completedFuture(Errors.crossSlot(number));
        }
        return transact(caller, scope, false, run -> caller.guard(() -> program.run(run)))
                .thenApply(result -> switch (result) {
                    case Result.Done<Reply>(Reply reply) -> reply;
                    case Result.Failed<Reply> failed -> Errors.of(failed);
                });
    }

    /** The first commands that are of one group share a transaction. */
    private CompletionStage<List<Executed>> send(Requester caller, List<Command> commands, @Nullable String origin) {
        Bytes group = KeySpace.groupOf(commands.getFirst().key().bytes());
        List<Command> first = commands.stream()
                .takeWhile(each -> KeySpace.groupOf(each.key().bytes()).equals(group))
                .toList();
        Scope scope = new Scope(
                first.stream().map(each -> each.key().bytes()).toList(),
                false,
                first.stream().anyMatch(each -> each.verb().writes()));
        boolean isBlind = first.stream().allMatch(each -> each.verb().writes() && !each.readsOldValue());
        return transact(caller, scope, isBlind, run -> CompletableFuture.completedFuture(run.runFirst(first, origin)))
                .thenCompose(result -> switch (result) {
                    case Result.Done<List<Executed>>(List<Executed> all) -> CompletableFuture.completedFuture(all);
                    case Result.NotApplied<?>(Failure failure)
                    when first.size() > 1 && mayBeOfOneCommand(failure) ->
                        send(caller, first.subList(0, first.size() / 2), origin);
                    case Result.Failed<?> failed ->
                        CompletableFuture.completedFuture(first.stream()
                                .map(each -> Errors.executed(each, failed))
                                .toList());
                });
    }

    private static boolean mayBeOfOneCommand(Failure failure) {
        return failure.reason() == Failure.Reason.DENIED || failure.reason() == Failure.Reason.CHANGE_IMPOSSIBLE;
    }

    private <T> CompletionStage<Result<T>> transact(
            Requester caller, Scope scope, boolean isBlind, Function<StrictRun, CompletionStage<T>> body) {
        if (scope.writes()) {
            databases.writesStrictly(number);
        }
        ReplyRoom.Hold hold = caller.room().hold();
        return withRoom(caller.room(), () -> new Attempts<>(caller, scope, body).start(isBlind), MAX_RUNS)
                .whenComplete((_, _) -> hold.close());
    }

    /** A program waits for room without its copies, and outside of its turn, which those with room may need. */
    private static <T> CompletionStage<Result<T>> withRoom(
            ReplyRoom room, Supplier<CompletionStage<Result<T>>> attempts, int runsLeft) {
        return attempts.get()
                .thenCompose(result -> result instanceof Result.NotApplied<T>(Failure failure)
                                && failure.equals(StrictRun.NO_ROOM)
                                && runsLeft > 1
                        ? room.reserveForNextRun()
                                .thenCompose(hasRoom -> hasRoom
                                        ? withRoom(room, attempts, runsLeft - 1)
                                        : CompletableFuture.completedFuture(result))
                        : CompletableFuture.completedFuture(result));
    }

    /** The runs of one program. No run begins after the deadline. */
    private final class Attempts<T> {
        private final Requester caller;
        private final Scope scope;
        private final Function<StrictRun, CompletionStage<T>> body;
        private final boolean takesTurn;
        private final ReplyRoom.Hold kept;
        private final long deadlineNanos = databases.deadlineNanos();
        private StrictRun run;
        private Result<T> result = new Result.NotApplied<>(CONTENDED);

        Attempts(Requester caller, Scope scope, Function<StrictRun, CompletionStage<T>> body) {
            this.caller = caller;
            this.scope = scope;
            this.body = body;
            this.takesTurn = scope.writes() && caller.mayWriteAny(number, scope.keys());
            this.kept =
                    takesTurn ? caller.room().holdUnderLatches() : caller.room().hold();
            this.run = new StrictRun(databases, number, caller, kept);
        }

        CompletionStage<Result<T>> start(boolean isBlind) {
            if (isBlind) {
                run.overwrite(scope.keys());
            }
            return takesTurn
                    ? turns.inTurn(KeySpace.groupOf(scope.keys().getFirst()), caller.scheduler(), this::repeat)
                    : repeat();
        }

        private CompletionStage<Result<T>> repeat() {
            return Requester.repeat(() -> databases.clock().monotonicNanos() - deadlineNanos >= 0
                            ? CompletableFuture.completedFuture(false)
                            : attempt())
                    .handle((_, thrown) -> {
                        kept.close();
                        return thrown == null ? result : new Result.Unknown<>(Errors.defect(thrown));
                    });
        }

        /** Gives whether it has to run again. */
        private CompletionStage<Boolean> attempt() {
            return run.load(scope.keys()).thenCompose(_ -> {
                Result.Failed<?> unread = run.failure();
                if (unread != null) {
                    result = unread.retyped();
                    return CompletableFuture.completedFuture(false);
                }
                return body.apply(run)
                        .thenCompose(value -> run.commit().thenApply(verdict -> conflicts(verdict, value)));
            });
        }

        private boolean conflicts(Result<StrictOperation.Verdict> ended, T value) {
            if (ended instanceof Result.Done<StrictOperation.Verdict>(StrictOperation.Verdict verdict)
                    && verdict.status() != Receipt.Status.APPLIED) {
                run = new StrictRun(databases, number, caller, kept);
                run.take(verdict.current());
                return true;
            }
            result = ended.map(_ -> value);
            if (result instanceof Result.Done<T>) {
                run.committed();
            } else if (result instanceof Result.NotApplied<T>(Failure failure) && StrictRun.isOfLimit(failure)) {
                result = new Result.NotApplied<>(
                        new Failure(failure.reason(), failure.message() + Errors.inStrict(number)));
            }
            return false;
        }
    }
}
