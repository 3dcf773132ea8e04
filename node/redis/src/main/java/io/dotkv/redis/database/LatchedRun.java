package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Removal;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a program in an available database, under its {@link HeldLatches}. The commands of a script only stage
 * their changes. The run waits for disks and other replicas once, at its end, and keeps its latches until then. The
 * {@linkplain PostponedRemovals removals} of a script come after that, with a wait of their own.
 *
 * <p>The steps follow each other, on any thread.
 */
final class LatchedRun {

    /** The time of a script. A command that lists keys would take much longer by itself. */
    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final String LISTS_TOO_LONG =
            "ERR a script or transaction that lists keys has at most 30 s: use SCAN";

    private final CommandSender sender;
    private final Scope scope;
    private final HeldLatches latches;
    private final Clock clock;
    private final long beganNanos;
    private final boolean takesTurns;
    private final PostponedRemovals removals = new PostponedRemovals();
    private UnsettledChanges unsettled;
    private @Nullable CommonTurn turn;
    private long instantMillis;

    /** The last step. A script that is ended by its time limit may have one under way. */
    private CompletionStage<?> last = CompletableFuture.completedFuture(null);

    /** Fails if a commit has, whether or not the script catches that error. */
    private CompletionStage<Void> settled = CompletableFuture.completedFuture(null);

    private boolean hasMetFault;
    private boolean isOver;

    LatchedRun(Databases databases, int database, Requester caller, Scope scope, EntangledScripts entangled) {
        Bytes script = Objects.requireNonNullElse(scope.script(), Bytes.EMPTY);
        this.sender =
                new CommandSender(databases, database, caller, caller.newId().high() | 1);
        this.scope = scope;
        this.clock = databases.clock();
        this.beganNanos = clock.monotonicNanos();
        this.latches = new HeldLatches(
                sender, entangled.hasRecentDeadlock(beganNanos), () -> entangled.add(script, beganNanos));
        this.takesTurns = scope.script() != null
                && scope.writes()
                && (scope.keys().isEmpty() || (!script.isEmpty() && entangled.contains(script, beganNanos)));
        this.unsettled = new UnsettledChanges(sender, scope.isOfScript());
        this.instantMillis = scope.instantMillis();
    }

    HeldLatches latches() {
        return latches;
    }

    /** The stage completes on the caller's scheduler, and never fails. */
    CompletionStage<Reply> carryOut(SortedMap<Bytes, Bytes> groups, KeyProgram program) {
        return new Keys()
                .carryOut(
                        sender.caller(),
                        keyspace -> takeLatches(groups)
                                .thenCompose(_ -> program.run(keyspace))
                                .exceptionally(Errors::of)
                                .thenCompose(reply -> finish(reply).thenApply(_ -> reply)))
                .whenComplete((_, _) -> latches.release(Errors.ENDED));
    }

    private CompletionStage<Void> takeLatches(SortedMap<Bytes, Bytes> groups) {
        return groups.isEmpty()
                ? latches.take(groups)
                : awaitTurn(KeyNames.checked(groups.firstEntry().getValue())).thenCompose(_ -> latches.take(groups));
    }

    /** A user who may not write gets no means to hold up the scripts of others. */
    private CompletionStage<Void> awaitTurn(Key key) {
        if (!takesTurns || turn != null || !sender.caller().mayWriteAny(sender.database(), List.of(key.bytes()))) {
            return CompletableFuture.completedFuture(null);
        }
        turn = new CommonTurn(sender, key);
        return turn.begun();
    }

    /** Runs a step when the one before it has ended. */
    private <T> CompletionStage<T> inOrder(boolean isLast, Supplier<CompletionStage<T>> step) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletionStage<?> before;
        synchronized (this) {
            CommandException.unless(!isOver, Errors.ENDED);
            isOver = isLast;
            before = last;
            last = ended;
        }
        return before.thenCompose(_ -> step.get()).whenComplete((_, _) -> ended.complete(null));
    }

    private CompletionStage<List<Executed>> send(List<Command> commands, @Nullable String origin) {
        return inOrder(
                false,
                () -> makeRoom()
                        .thenCompose(_ -> awaitTurn(commands.getFirst().key()))
                        .thenCompose(_ -> remove(removals.takeBefore(commands)))
                        .thenCompose(_ -> latches.step(
                                commands,
                                () -> commands.size() == 1 && postpones(commands.getFirst())
                                        ? plan(commands.getFirst(), origin)
                                        : sendLatched(commands, origin)))
                        .whenComplete((all, thrown) ->
                                hasMetFault |= thrown != null || all.stream().anyMatch(each -> isFault(each.reply()))));
    }

    private static boolean isFault(Reply reply) {
        return Errors.hasCode(reply, Errors.UNKNOWN) || Errors.hasCode(reply, Errors.NOT_APPLIED);
    }

    private CompletionStage<Void> makeRoom() {
        if (!unsettled.hasRoomForEffects()) {
            return settleMidway();
        }
        return unsettled.staged().isFull() ? commit() : settled;
    }

    private CompletionStage<List<Executed>> sendLatched(List<Command> commands, @Nullable String origin) {
        return stage(commands).thenApply(all -> {
            List<Executed> seen = new ArrayList<>(all.size());
            for (int at = 0; at < all.size(); at++) {
                seen.add(removals.corrected(commands.get(at).key(), all.get(at)));
                unsettled.executed(commands.get(at), seen.getLast(), origin);
            }
            return seen;
        });
    }

    private CompletionStage<List<Executed>> stage(List<Command> commands) {
        return sender.send(commands, instant(), scope.script() == null ? null : unsettled.staged());
    }

    /** A plan reads the key, and promises a write. So it needs both roles. */
    private boolean postpones(Command command) {
        return Removal.canPlan(command)
                && scope.isOfScript()
                && removals.hasRoom()
                && !sender.databases().lacks(Feature.REDIS_FAMILIES)
                && sender.caller()
                        .has(
                                Access.Role.READ_WRITE,
                                sender.database(),
                                command.key().bytes());
    }

    private CompletionStage<List<Executed>> plan(Command command, @Nullable String origin) {
        return stage(List.of(Removal.planOf(command))).thenCompose(planned -> {
            Reply reply = planned.getFirst().reply();
            Removal removal = Removal.of(command, reply);
            if (removal == null) {
                return reply instanceof Reply.Failed
                        ? CompletableFuture.completedFuture(planned)
                        : sendLatched(List.of(command), origin);
            } else if (!removal.names().isEmpty()) {
                removals.add(command.key(), removal);
                unsettled.planned(command, removal.executed(), origin, () -> removals.has(command.key(), removal));
            }
            return CompletableFuture.completedFuture(List.of(removal.executed()));
        });
    }

    /** Stages postponed removals, once they cannot survive a fault without the other changes. */
    private CompletionStage<Void> remove(List<Command> due) {
        if (!due.isEmpty()) {
            Keyspace latched = new DirectKeyspace(
                    sender.databases(), sender.database(), (some, _) -> latches.step(some, () -> stage(some)));
            boolean waits = due.stream().map(Command::key).anyMatch(unsettled::canBeOvertakenAt);
            settled = (waits ? commit() : settled)
                    .thenCompose(_ -> latched.run(due))
                    .thenAccept(replies -> PostponedRemovals.requireDone(due, replies));
        }
        return settled;
    }

    private CompletionStage<Void> commit() {
        settled = settled.thenCompose(_ -> unsettled.commit(instantMillis));
        return settled;
    }

    /** All commands of a program take place at one instant. The replica's clock is that of single commands too. */
    private long instant() {
        if (instantMillis == 0) {
            instantMillis = latches.takenAtMillis() != 0 ? latches.takenAtMillis() : clock.wallMillis();
        }
        return instantMillis;
    }

    private CompletionStage<Void> settleMidway() {
        latches.written();
        return remove(removals.takeAll()).thenCompose(_ -> settleAll());
    }

    private CompletionStage<Void> settleAll() {
        UnsettledChanges changes = unsettled;
        unsettled = new UnsettledChanges(sender, scope.isOfScript());
        settled = settled.thenCompose(_ -> changes.settle(instantMillis));
        return settled;
    }

    /** A script that a fault has ended may not have put its elements elsewhere, so they stay where they are. */
    private CompletionStage<Void> finish(Reply reply) {
        return inOrder(true, () -> {
            if (turn != null) {
                turn.end();
            }
            if (latches.hasGivenWay()) {
                return settled;
            } else if (latches.isReleased() && !removals.isEmpty()) {
                return settleAll().thenRun(latches::requireHeld);
            }
            return remove(hasMetFault && isFault(reply) ? List.of() : removals.takeAll())
                    .thenCompose(_ -> settleAll());
        });
    }

    private final class Keys extends DirectKeyspace {

        Keys() {
            super(sender.databases(), sender.database(), LatchedRun.this::send);
        }

        @Override
        public void requireTimeToList() {
            latches.endAfter(Math.max(0, beganNanos + LISTING_NANOS - clock.monotonicNanos()), LISTS_TOO_LONG);
        }

        @Override
        public CompletionStage<Void> settle() {
            return inOrder(false, LatchedRun.this::settleMidway);
        }

        @Override
        public CompletionStage<Void> barrier() {
            return inOrder(false, () -> unsettled.staged().isOrdered() ? settled : commit());
        }

        @Override
        public CompletionStage<Void> barrierBefore(Command removal) {
            return postpones(removal) ? CompletableFuture.completedFuture(null) : barrier();
        }

        @Override
        public boolean holdBack(Supplier<CompletionStage<?>> effect, long sizeBytes) {
            synchronized (LatchedRun.this) {
                boolean hasRoom = !isOver && unsettled.hasRoomForEffects();
                if (hasRoom) {
                    unsettled.holdBack(effect, sizeBytes);
                }
                return hasRoom;
            }
        }
    }
}
