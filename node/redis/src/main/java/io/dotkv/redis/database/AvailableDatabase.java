package io.dotkv.redis.database;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.MemoryAccount.Reservation;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.RunCommands;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A database of ordinary keys. It sends its commands to the client API as {@link RunCommands} operations. */
final class AvailableDatabase implements Database {

    /** After so many runs that have spilled in vain, a program commits as it goes, so that it gets done at all. */
    private static final int MAX_SPILLING_RUNS = 3;

    /** A program that names more keys runs alone, so that a shared run has a bounded number of latches. */
    private static final int MAX_BATCHED_KEYS = 32;

    /** The pause of a program that waits until all its partitions have been handed to their common home. */
    private static final long BETWEEN_HOMES_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** Such a program keeps this many of its runs, because it may meet a deadlock afterwards. */
    private static final int RUNS_AFTER_HANDOVER = 4;

    private final Databases databases;
    private final int number;
    private final DeadlockHistory deadlocks = new DeadlockHistory();
    private final ProgramQueue queue = new ProgramQueue(this);

    AvailableDatabase(Databases databases, int number) {
        this.number = number;
        this.databases = databases;
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public boolean isStrict() {
        return false;
    }

    @Override
    public CompletionStage<List<Executed>> run(Requester caller, List<Command> commands) {
        return send(caller, commands, 0, null);
    }

    @Override
    public CompletionStage<Reply> run(Requester caller, Scope scope, KeyProgram program) {
        ScopedProgram scoped = new ScopedProgram(scope, program);
        return queues(caller, scope)
                ? enqueue(caller, List.of(scoped)).thenApply(List::getFirst)
                : runAlone(caller, scoped);
    }

    @Override
    public CompletionStage<Reply> runWhole(Requester caller, Scope scope, KeyProgram program) {
        if (scope.keys().size() < 2 || !pathOf(scope).hasHome()) {
            return run(caller, scope, program);
        }
        WholeCall call = new WholeCall(databases, number, caller);
        return call.carryOut(program)
                .thenCompose(reply -> call.isDeclined()
                        ? runDeclined(caller, scope, program)
                        : CompletableFuture.completedFuture(reply));
    }

    /** Commands with many keys take turns, so that they do not each hold a part of the latches that a storage has. */
    private CompletionStage<Reply> runDeclined(Requester caller, Scope scope, KeyProgram program) {
        SortedMap<Bytes, Bytes> groups = scope.groups();
        if (groups.size() > ProgramPath.MAX_LATCHED_GROUPS) {
            return run(caller, scope, program);
        }
        MemoryAccount.Reservation latches = databases.declinedLatches().new Reservation();
        return caller.onScheduler(latches.growTo(
                        scope.keys().size() > RunCommands.MAX_COMMANDS
                                ? scope.keys().size()
                                : 0))
                .thenCompose(_ -> runLatched(caller, pathOf(scope), groups, limitingSpills(_ -> program), MAX_RUNS))
                .whenComplete((_, _) -> latches.release());
    }

    @Override
    public boolean batches(Requester caller, Scope scope) {
        return queues(caller, scope) && hasHome(scope);
    }

    boolean hasHome(Scope scope) {
        return pathOf(scope).hasHome();
    }

    /** Whether a program waits in the {@link ProgramQueue} while an earlier one of this node names any of its keys. */
    private boolean queues(Requester caller, Scope scope) {
        if ((scope.form() != Scope.Form.SCRIPT && scope.form() != Scope.Form.PLAIN_TRANSACTION)
                || scope.keys().isEmpty()
                || !scope.writes()
                || scope.instantMillis() != 0
                || scope.keys().size() > MAX_BATCHED_KEYS
                || caller.needsOwnCommits()) {
            return false;
        }
        return !pathOf(scope).takesCommonLatch(deadlocks, nowNanos())
                && Iterables.all(scope.keys(), key -> caller.has(Access.Role.WRITE, number, key));
    }

    @Override
    public CompletionStage<List<Reply>> runScripts(Requester caller, List<ScopedProgram> scripts) {
        return Iterables.all(scripts, each -> batches(caller, each.scope()))
                ? enqueue(caller, scripts)
                : Database.super.runScripts(caller, scripts);
    }

    private CompletionStage<List<Reply>> enqueue(Requester caller, List<ScopedProgram> scripts) {
        QueuedPrograms queued = QueuedPrograms.of(caller, scripts);
        queue.add(queued);
        return caller.onScheduler(queued.replies());
    }

    /** A run for all these programs; null if their keys no longer have one home. */
    @Nullable
    LatchedRun sharedRun(List<QueuedPrograms> all) {
        ProgramPath path =
                pathOf(new Scope(all.stream().map(QueuedPrograms::anyKey).toList(), false, true).ofScript(Bytes.EMPTY));
        return path.hasHome() ? new LatchedRun(databases, number, all.getFirst().caller(), path, deadlocks) : null;
    }

    long timeoutNanos() {
        return databases.settings().timeoutNanos();
    }

    long nowNanos() {
        return databases.clock().monotonicNanos();
    }

    void ran(Scope scope, List<Key> used) {
        databases.ran(number, scope, used);
    }

    CompletionStage<Reply> runAlone(Requester caller, ScopedProgram scoped) {
        Scope scope = scoped.scope();
        KeyProgram program = scoped.program();
        SortedMap<Bytes, Bytes> groups = scope.groups();
        ProgramPath path = pathOf(scope);
        if (!path.isLatched(groups.size())) {
            long millis = scope.isSeparable() || scope.instantMillis() != 0
                    ? scope.instantMillis()
                    : databases.clock().wallMillis();
            return new DirectKeyspace(databases, number, caller, (some, origin) -> send(caller, some, millis, origin))
                    .carryOut(program);
        }
        return runLatched(caller, path, groups, limitingSpills(_ -> program), MAX_RUNS);
    }

    @Override
    public boolean latches(Requester caller, Scope scope) {
        return !scope.isSeparable()
                && (scope.keys().size() <= ProgramPath.MAX_LATCHED_GROUPS
                        || scope.groups().size() <= ProgramPath.MAX_LATCHED_GROUPS);
    }

    private ProgramPath pathOf(Scope scope) {
        return new ProgramPath(
                scope,
                databases.hasHome(number, scope, List.of())
                        ? ProgramPath.Reach.ONE_FOR_ALL
                        : !scope.keys().isEmpty() && databases.hasHome(number, scope, scope.keys())
                                ? ProgramPath.Reach.ONE_FOR_NAMED
                                : ProgramPath.Reach.SEVERAL);
    }

    /**
     * Runs a program under latches. If a run gives way before it has changed anything, as to resolve a deadlock, the
     * program runs again. The next run begins by also latching the keys that the earlier run has used.
     */
    private CompletionStage<Reply> runLatched(
            Requester caller,
            ProgramPath path,
            SortedMap<Bytes, Bytes> groups,
            Function<LatchedRun, KeyProgram> program,
            int runsLeft) {
        LatchedRun run = new LatchedRun(databases, number, caller, path, deadlocks);
        return run.carryOut(groups, program.apply(run)).thenCompose(reply -> {
            if (!run.hasGivenWay() || runsLeft == 1 || caller.isGivenBack()) {
                ran(path.scope(), run.keys());
                return CompletableFuture.completedFuture(reply);
            }
            if (run.lacksRoom()) {
                return withRoom(
                        caller,
                        () -> pauseIf(runsLeft < MAX_RUNS - 3, caller)
                                .thenCompose(_ -> runLatched(caller, path, groups, program, runsLeft - 1)));
            }
            // After a move, keys that prefer one home can have different ones for some seconds.
            boolean isBetweenHomes = run.wasGivenUp() && runsLeft < MAX_RUNS - 2;
            if (run.hasLeftItsHome() || (path.reach() == ProgramPath.Reach.ONE_FOR_NAMED && isBetweenHomes)) {
                return runLatched(
                        caller,
                        new ProgramPath(path.scope(), ProgramPath.Reach.SEVERAL),
                        groups,
                        program,
                        runsLeft - 1);
            }
            deadlocks.gaveWay(databases.clock().monotonicNanos());
            ProgramPath next = path.hasHome() ? pathOf(path.scope()) : path;
            SortedMap<Bytes, Bytes> more = new TreeMap<>(groups);
            run.keys().forEach(key -> more.putIfAbsent(Scope.groupOf(key.bytes()), key.bytes()));
            return pause(isBetweenHomes ? pauseNanos(runsLeft) : 0, caller)
                    .thenCompose(_ -> awaitHandover(caller, runsLeft - 1))
                    .thenCompose(left -> runLatched(
                            caller, next, more.size() > ProgramPath.MAX_LATCHED_GROUPS ? groups : more, program, left));
        });
    }

    /**
     * Pauses in place of runs while the partitions are on their way to a common home. The latches of those runs would
     * keep the former homes from handing over. Gives the number of runs that are left.
     */
    private CompletionStage<Integer> awaitHandover(Requester caller, int runsLeft) {
        return runsLeft > RUNS_AFTER_HANDOVER && databases.awaitsHandover(number)
                ? pause(pauseNanos(runsLeft), caller).thenCompose(_ -> awaitHandover(caller, runsLeft - 1))
                : CompletableFuture.completedFuture(runsLeft);
    }

    /** The pauses grow, so that the runs outlast a handover that takes several tries. */
    private static long pauseNanos(int runsLeft) {
        return BETWEEN_HOMES_NANOS * (1 + (MAX_RUNS - runsLeft) / 6);
    }

    private static Function<LatchedRun, KeyProgram> limitingSpills(Function<LatchedRun, KeyProgram> program) {
        AtomicReference<@Nullable LatchedRun> last = new AtomicReference<>();
        AtomicInteger spilled = new AtomicInteger();
        return run -> {
            LatchedRun before = last.getAndSet(run);
            if (spilled.addAndGet(before != null && before.hasSpilled() ? 1 : 0) >= MAX_SPILLING_RUNS) {
                run.neverSpill();
            }
            return program.apply(run);
        };
    }

    private static CompletionStage<Reply> withRoom(Requester caller, Supplier<CompletionStage<Reply>> nextRun) {
        ReplyRoom room = caller.room();
        CompletionStage<Reply> refused = CompletableFuture.completedFuture(ReplyRoom.NO_ROOM);
        if (room.isForwarded()) {
            return refused;
        }
        ReplyRoom.Hold hold = room.hold();
        return room.reserveForNextRun()
                .thenCompose(hasRoom -> hasRoom ? nextRun.get() : refused)
                .whenComplete((_, _) -> hold.close());
    }

    static CompletionStage<Void> pauseIf(boolean isWanted, Requester caller) {
        return pause(isWanted ? BETWEEN_HOMES_NANOS : 0, caller);
    }

    private static CompletionStage<Void> pause(long nanos, Requester caller) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        if (nanos > 0) {
            caller.scheduler().schedule(() -> over.complete(null), nanos);
        } else {
            over.complete(null);
        }
        return over;
    }

    private CompletionStage<List<Executed>> send(
            Requester caller, List<Command> commands, long instantMillis, @Nullable String origin) {
        return new LongCommands(
                        some -> sendAtOnce(caller, some, instantMillis, origin),
                        command -> runInSteps(caller, command, instantMillis, origin))
                .run(commands);
    }

    /**
     * Runs a long command as a program of its own. It latches only its key, and not the key's hash tag, such as {@code
     * {user1}}. So other keys with the same tag stay free.
     */
    private CompletionStage<Reply> runInSteps(
            Requester caller, Command command, long instantMillis, @Nullable String origin) {
        Scope scope =
                new Scope(List.of(command.key().bytes()), false, command.verb().writes()).at(instantMillis);
        AtomicReference<@Nullable Reply> ofSteps = new AtomicReference<>();
        Function<LatchedRun, KeyProgram> program = run -> {
            ofSteps.set(null);
            return _ -> run.inSteps(command, origin)
                    .whenComplete((reply, _) -> ofSteps.set(run.hasCommitted() ? reply : null));
        };
        // If a fault cuts a pop short, its run fails, but the client must get the elements of the committed steps.
        return runLatched(caller, pathOf(scope), new TreeMap<>(), limitingSpills(program), MAX_RUNS)
                .thenApply(ofRun -> ofSteps.get() instanceof Reply.Items popped && !ofRun.equals(ReplyRoom.NO_ROOM)
                        ? popped
                        : ofRun);
    }

    private CompletionStage<List<Executed>> sendAtOnce(
            Requester caller, List<Command> commands, long instantMillis, @Nullable String origin) {
        return new CommandSender(databases, number, caller, 0, null, false)
                .send(commands, instantMillis, null)
                .thenApply(all -> {
                    for (int at = 0; at < all.size(); at++) {
                        databases.executed(caller, number, commands.get(at), all.get(at), origin);
                    }
                    return all;
                });
    }
}
