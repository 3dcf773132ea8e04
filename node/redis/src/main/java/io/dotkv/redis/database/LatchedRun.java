package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.program.Announcement;
import io.dotkv.redis.program.ProgramEffect;
import io.dotkv.redis.program.ProgramRun;
import io.dotkv.redis.program.ProgramStep;
import io.dotkv.redis.program.RunFacts;
import io.dotkv.redis.program.RunTerms;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drives the state machine {@link ProgramRun}: passes events to it, and carries out the effects that it returns. An
 * event is handled on whichever thread brings it, because a switch of threads would prolong the time for which the
 * program holds its latches. The state machine is called under this object's lock, and its effects are carried out
 * outside of the lock. Timers fire on the caller's scheduler.
 */
final class LatchedRun {

    private final ProgramEpochs epochs;
    private final ProgramPath path;
    private final CommandSender sender;
    private final Requester caller;
    private final Clock clock;
    private final long beganNanos;
    private final Bytes script;
    private final DeadlockHistory deadlocks;
    private final ProgramRun run;
    private final Keys keyspace;
    private final RunReceipts receipts = new RunReceipts();

    /** The clients of a {@link SharedRun} other than {@link #caller}. */
    private final LinkedHashSet<Requester> others = new LinkedHashSet<>();

    /** The changes of those clients. */
    private final IdentityHashMap<Announcement.Change, Requester> authors = new IdentityHashMap<>(0);

    /** Sends the commands, in the name of the client whose script is running. */
    private volatile CommandSender active;

    /**
     * The steps that the program has asked for and that have not ended, in order. Only the first is running. A step
     * here is any request to the state machine, such as to take latches, run commands or commit. It is not the same as
     * a step of a long command.
     */
    private final ArrayDeque<Asked> steps = new ArrayDeque<>(2);

    private Scheduler.Cancellable alarm = () -> {};
    private long alarmNanos = ProgramRun.NEVER;
    private @Nullable ResumableCommand resumable;
    private long repliedBytes;
    private boolean isOver;
    private volatile boolean isShared;
    private volatile boolean hasCommitted;
    private volatile boolean lacksRoom;
    private final List<ReplyRoom.Hold> holds = new ArrayList<>(1);

    private record Asked(ProgramStep step, CompletableFuture<List<Executed>> results) {}

    LatchedRun(Databases databases, int database, Requester caller, ProgramPath path, DeadlockHistory deadlocks) {
        this.epochs = new ProgramEpochs();
        this.sender =
                new CommandSender(databases, database, caller, caller.newId().high() | 1, epochs, false);
        this.path = path;
        this.caller = caller;
        this.clock = databases.clock();
        this.beganNanos = clock.monotonicNanos();
        this.script = path.scope().script();
        this.deadlocks = deadlocks;
        this.run = new ProgramRun(
                new RunTerms(
                        path.hasHome(),
                        path.scope().form() == Scope.Form.SCRIPT,
                        path.takesCommonLatch(deadlocks, beganNanos),
                        deadlocks.hasRecentDeadlock(beganNanos),
                        path.scope().instantMillis(),
                        databases.settings().maxLatchedBytes()),
                new Facts());
        this.keyspace = new Keys(caller, this::runFirst);
        this.active = sender;
    }

    /** The stage completes on the caller's scheduler, and never fails. */
    CompletionStage<Reply> carryOut(SortedMap<Bytes, Bytes> groups, KeyProgram program) {
        receipts.join(caller);
        holds.add(caller.room().holdUnderLatches());
        resumable = path.resumes() && caller.hostedCall() == null ? new ResumableCommand(this, caller) : null;
        return keyspace.carryOut(_ -> caller.onScheduler(ask(new ProgramStep.Begin(groups)))
                        .thenCompose(_ -> program.run(keyspace))
                        .exceptionally(Errors::of)
                        .thenCompose(this::finish))
                .whenComplete((_, _) -> holds.forEach(ReplyRoom.Hold::close));
    }

    private CompletionStage<Reply> finish(Reply ofProgram) {
        Reply reply = isShared ? ofProgram : replied(caller, ofProgram);
        return ask(new ProgramStep.Finish(reply))
                .whenComplete((_, _) -> {
                    (resumable == null ? this : resumable.run()).endRegion();
                    receipts.end();
                })
                .thenApply(_ -> reply);
    }

    private void endRegion() {
        epochs.region().end();
    }

    /** Ends the run without a further commit. The future never fails. */
    CompletableFuture<Boolean> abandon(Reply.Failed fault) {
        return CompletableFuture.completedFuture(new ProgramStep.Finish(fault))
                .thenCompose(this::askHere)
                .handle((_, _) -> {
                    endRegion();
                    return true;
                });
    }

    /** A new run for the same {@link ResumableCommand}, at the same instant. */
    synchronized LatchedRun successor() {
        ProgramPath same = new ProgramPath(path.scope().at(run.instantMillis()), path.reach());
        LatchedRun next = new LatchedRun(sender.databases(), sender.database(), caller, same, deadlocks);
        next.resumable = resumable;
        next.neverSpill();
        caller.room().neverGiveWay();
        return next;
    }

    /** Whether the run has failed for a reason that a new run need not meet. */
    synchronized boolean wasInterrupted() {
        return epochs.isBroken() || run.hasLostWrites() || run.hasGivenWay();
    }

    synchronized long latenessMillis() {
        return run.latenessMillis();
    }

    synchronized boolean isFull() {
        return run.isFull();
    }

    boolean mayRead(Key key) {
        return caller.has(Access.Role.READ, databaseOf(key), DatabaseKeys.nameOf(key));
    }

    /** Notes and returns the reply that a client gets if the run commits, or gives way for lack of room. */
    Reply replied(Requester client, Reply reply) {
        long bytes = Reply.weightBytes(reply);
        repliedBytes += bytes;
        lacksRoom =
                lacksRoom || (bytes > ByteBudget.SMALL_BYTES && !client.room().admits(bytes) && mayGiveWay(client));
        receipts.replied(client, reply, bytes);
        return lacksRoom ? ReplyRoom.NO_ROOM : reply;
    }

    long repliedBytes() {
        return repliedBytes;
    }

    private synchronized boolean mayGiveWay(Requester client) {
        return !run.mayHaveCommitted() && client.room().mayGiveWay();
    }

    /** Whether the run has given way because its replies have had no room. */
    boolean lacksRoom() {
        return lacksRoom;
    }

    /**
     * Begins the next program of a {@link SharedRun}.
     *
     * @param used gets the keys of the script's commands
     */
    synchronized Keyspace keyspaceFor(Requester member, Set<Key> used) {
        run.share();
        isShared = true;
        receipts.join(member);
        active = sender.of(member);
        if (!member.equals(caller)) {
            others.add(member);
            holds.add(member.room().holdUnderLatches());
        }
        return new Keys(member, (commands, origin) -> {
            commands.forEach(command -> used.add(command.key()));
            return runFirst(commands, origin);
        });
    }

    synchronized boolean hasFailed() {
        return run.hasFailed();
    }

    synchronized boolean isSmall() {
        return run.isSmall();
    }

    /** Runs a long command as a part of the program. The stage completes on any thread. */
    CompletionStage<Reply> inSteps(Command command, @Nullable String origin) {
        String named = Objects.requireNonNullElse(origin, command.verb().name());
        return new StepRun(command, sender.databases(), active.caller(), step -> runStep(step, named)).run();
    }

    /**
     * Runs one step of a long command. A run that cannot spill commits its change at once, because one commit of many
     * steps would hold up the shards of all replicas.
     */
    private CompletionStage<Executed> runStep(Command step, String origin) {
        return ask(new ProgramStep.Run(List.of(step), origin)).thenCompose(one -> {
            Executed executed = one.getFirst();
            keyspace.noteChange(executed);
            return executed.effect() == Executed.Effect.NONE || spillsSteps()
                    ? CompletableFuture.completedFuture(executed)
                    : ask(new ProgramStep.CommitSoFar(), true).thenApply(_ -> executed);
        });
    }

    private synchronized boolean spillsSteps() {
        run.expectMore();
        return run.spills();
    }

    synchronized void neverSpill() {
        run.neverSpill();
    }

    synchronized boolean hasSpilled() {
        return run.hasSpilled();
    }

    /** Whether a commit has succeeded. */
    boolean hasCommitted() {
        return hasCommitted;
    }

    private CompletableFuture<List<Executed>> runFirst(List<Command> commands, @Nullable String origin) {
        return new LongCommands(some -> ask(new ProgramStep.Run(some, origin)), command -> inSteps(command, origin))
                .run(commands)
                .toCompletableFuture();
    }

    synchronized boolean hasGivenWay() {
        return lacksRoom
                || run.hasGivenWay()
                || (epochs.isBroken() && (run.isUndoable() || !path.scope().writes()));
    }

    synchronized boolean needsOwnRun() {
        return run.needsOwnRun();
    }

    synchronized boolean wasGivenUp() {
        return run.wasGivenUp();
    }

    synchronized boolean hasLeftItsHome() {
        return run.hasLeftItsHome();
    }

    synchronized List<Key> keys() {
        return run.keys();
    }

    private CompletableFuture<List<Executed>> ask(ProgramStep step) {
        return step instanceof ProgramStep.Run && needsSpill()
                ? askHere(new ProgramStep.Spill()).thenCompose(_ -> ask(step, false))
                : ask(step, false);
    }

    private synchronized boolean needsSpill() {
        return run.needsSpill(sender.databases().settings().spillWrites());
    }

    private CompletableFuture<List<Executed>> ask(ProgramStep step, boolean endsPart) {
        return resumable == null ? askHere(step) : resumable.ask(step, endsPart);
    }

    /** Queues a step, which runs when the earlier steps have ended. The future completes on any thread. */
    CompletableFuture<List<Executed>> askHere(ProgramStep step) {
        Asked asked = new Asked(step, new CompletableFuture<>());
        boolean isFirst;
        synchronized (this) {
            CommandException.unless(!isOver, ProgramRun.ENDED);
            isOver = step instanceof ProgramStep.Finish;
            isFirst = steps.isEmpty();
            steps.add(asked);
        }
        if (isFirst) {
            decide(nowNanos -> run.start(step, nowNanos));
        }
        return asked.results;
    }

    /** Begins the next step if one waits, and gives the future of the step that has ended. */
    private CompletableFuture<List<Executed>> endStep() {
        Asked ended;
        Asked next;
        synchronized (this) {
            ended = steps.remove();
            next = steps.peek();
        }
        if (next != null) {
            decide(nowNanos -> run.start(next.step, nowNanos));
        }
        return ended.results;
    }

    /** Passes an event of the present step to the run. An exception fails the step, so the latches are released. */
    private void decide(LongFunction<List<ProgramEffect>> event) {
        decideAt(clock.monotonicNanos() - beganNanos, nowNanos -> {
            try {
                return event.apply(nowNanos);
            } catch (RuntimeException e) {
                return run.failed(Errors.of(e));
            }
        });
    }

    private void decideAt(long nowNanos, LongFunction<List<ProgramEffect>> event) {
        List<ProgramEffect> effects;
        synchronized (this) {
            effects = event.apply(nowNanos);
            if (run.hasReleased()) {
                epochs.released();
            }
            setAlarm(nowNanos);
        }
        for (int at = 0; at < effects.size(); at++) {
            carryOut(effects.get(at));
        }
    }

    private void setAlarm(long nowNanos) {
        long dueNanos = run.alarmNanos();
        if (dueNanos != alarmNanos) {
            alarm.cancel();
            alarmNanos = dueNanos;
            if (dueNanos != ProgramRun.NEVER) {
                alarm = caller.scheduler().schedule(() -> ring(dueNanos), Math.max(0, dueNanos - nowNanos));
            }
        }
    }

    private void ring(long dueNanos) {
        decideAt(Math.max(dueNanos, clock.monotonicNanos() - beganNanos), nowNanos -> {
            alarmNanos = ProgramRun.NEVER;
            return run.rang(nowNanos);
        });
    }

    private void carryOut(ProgramEffect effect) {
        switch (effect) {
            case ProgramEffect.Send send -> {
                if (send.requests().getFirst() instanceof Command) {
                    epochs.latching(clock.elapsedNanos());
                }
                boolean givesWay = mayGiveWay(active.caller());
                active.start(
                        send.requests(),
                        send.instantMillis(),
                        send.staged(),
                        givesWay,
                        some -> decide(nowNanos -> {
                            if (givesWay
                                    && ReplyRoom.NO_ROOM.equals(some.getFirst().reply())) {
                                lacksRoom = true;
                            }
                            return run.executed(some, nowNanos);
                        }));
            }
            case ProgramEffect.Commit(StagedWrites staged) -> commit(staged);
            case ProgramEffect.Spill(StagedWrites staged) ->
                sender.spill(staged, result -> decide(nowNanos -> run.spilled(Errors.orThrow(result), nowNanos)));
            case ProgramEffect.Announce announce -> announce(announce);
            case ProgramEffect.AcquireCommonLatch(LatchRequest acquire) ->
                sender.start(List.of(acquire), 0, null, false, _ -> decide(run::commonLatchAcquired));
            case ProgramEffect.Maintain(List<LatchRequest> requests) -> maintain(requests);
            case ProgramEffect.Release(List<LatchRequest> requests) -> {
                var _ = sender.sendAll(requests);
            }
            case ProgramEffect.RisksDeadlock _ -> deadlocks.add(script, beganNanos);
            case ProgramEffect.Answer(List<Executed> results) -> endStep().complete(results);
            case ProgramEffect.Fail(Reply.Failed error) -> endStep().completeExceptionally(new CommandException(error));
        }
    }

    private void commit(StagedWrites staged) {
        List<ProgramTicket.Answered> carried = isFinishing()
                ? receipts.of(staged, sender.databases().settings().agreed())
                : List.of();
        sender.commit(staged, others, carried, copies -> {
            if (!carried.isEmpty() && copies instanceof Result.NotApplied && epochs.isBroken()) {
                receipts.giveBack();
            }
            if (copies instanceof Result.Done) {
                hasCommitted = true;
            }
            if (resumable != null && copies instanceof Result.Done) {
                resumable.committed();
            }
            decide(nowNanos -> run.committed(Errors.orThrow(copies), nowNanos));
        });
    }

    private synchronized boolean isFinishing() {
        return steps.getFirst().step instanceof ProgramStep.Finish;
    }

    private void maintain(List<LatchRequest> requests) {
        long sentNanos = clock.elapsedNanos();
        epochs.renewing(requests.size());
        var _ = sender.sendAll(requests).thenAccept(replies -> {
            if (replies.stream().noneMatch(Reply.Failed.class::isInstance)) {
                epochs.renewed(sentNanos, clock.elapsedNanos());
            }
            decideAt(clock.monotonicNanos() - beganNanos, nowNanos -> run.maintained(replies, nowNanos));
        });
    }

    private void announce(ProgramEffect.Announce announce) {
        var _ = new Announcer(sender.databases(), caller, authors, announce, hasSpilled())
                .run()
                .thenRun(() -> decide(run::announced));
    }

    /** A run of database 0 adds no prefix, so it also serves the stored keys of a {@link KeyPair}. */
    private int databaseOf(Key key) {
        return sender.database() == 0 ? DatabaseKeys.databaseOf(key) : sender.database();
    }

    private static Command withName(Command command) {
        return DatabaseKeys.databaseOf(command.key()) == 0
                ? command
                : new Command(command.verb(), new Key(DatabaseKeys.nameOf(command.key())), command.arguments());
    }

    private final class Facts implements RunFacts {
        private final long layout = sender.databases().layoutVersion();

        @Override
        public boolean hasOldLayout() {
            return layout != sender.databases().layoutVersion();
        }

        @Override
        public boolean mayWrite(Key key) {
            return caller.has(Access.Role.WRITE, databaseOf(key), DatabaseKeys.nameOf(key));
        }

        @Override
        public boolean mayPlanRemoval(Key key) {
            return caller.has(Access.Role.READ_WRITE, databaseOf(key), DatabaseKeys.nameOf(key));
        }

        @Override
        public boolean areAtHome(List<Command> commands) {
            if (path.reach() != ProgramPath.Reach.ONE_FOR_NAMED) {
                return true;
            }
            List<Bytes> keys = Stream.concat(
                            Stream.of(path.scope().keys().getFirst()),
                            commands.stream().map(command -> command.key().bytes()))
                    .toList();
            return sender.databases().hasHome(sender.database(), path.scope(), keys);
        }

        @Override
        public long wallMillis() {
            return clock.wallMillis();
        }

        @Override
        public Announcement.Change changeOf(Command command, Executed executed, @Nullable String origin) {
            Announcement.Change change =
                    sender.databases().changeOf(databaseOf(command.key()), withName(command), executed, origin);
            if (!others.isEmpty()) {
                authors.put(change, active.caller());
            }
            return change;
        }

        @Override
        public long nextRandom() {
            return caller.newId().high();
        }
    }

    private final class Keys extends DirectKeyspace {

        private final Requester client;
        private final Sender direct;

        Keys(Requester client, Sender direct) {
            super(
                    sender.databases(),
                    sender.database(),
                    client,
                    (commands, origin) ->
                            client.onScheduler(direct.send(commands, origin).toCompletableFuture()));
            this.client = client;
            this.direct = direct;
        }

        @Override
        CompletionStage<List<Executed>> start(List<Command> commands, @Nullable String origin) {
            return direct.send(commands, origin);
        }

        @Override
        boolean isUndoable() {
            synchronized (LatchedRun.this) {
                return run.isUndoable();
            }
        }

        @Override
        public void undoIfPossible(String error) {
            synchronized (LatchedRun.this) {
                run.cutShort(error);
                if (Errors.isOfOtherScripts(error) && mayGiveWay(client)) {
                    client.room().lacksAll();
                    lacksRoom = true;
                }
            }
        }

        @Override
        public void requireTimeToList() {
            synchronized (LatchedRun.this) {
                run.lists();
                setAlarm(clock.monotonicNanos() - beganNanos);
            }
        }

        @Override
        public @Nullable List<Key> uncommittedKeys() {
            synchronized (LatchedRun.this) {
                return run.uncommittedKeys();
            }
        }

        @Override
        public CompletionStage<Void> commitSoFar() {
            return client.onScheduler(ask(new ProgramStep.CommitSoFar())).thenRun(() -> {});
        }

        @Override
        public CompletionStage<Void> barrier() {
            return client.onScheduler(ask(new ProgramStep.Barrier())).thenRun(() -> {});
        }

        @Override
        public CompletionStage<Void> barrierBefore(Command removal) {
            synchronized (LatchedRun.this) {
                if (run.postpones(removal)) {
                    return CompletableFuture.completedFuture(null);
                }
            }
            return barrier();
        }

        @Override
        public boolean holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
            synchronized (LatchedRun.this) {
                return !isOver && run.holdBack(new Announcement.Message(effect), sizeBytes);
            }
        }
    }
}
