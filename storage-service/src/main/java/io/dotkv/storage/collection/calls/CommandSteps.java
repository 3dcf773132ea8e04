package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.EarlyExpiries;
import io.dotkv.storage.collection.OpenKeys;
import io.dotkv.storage.commit.TentativeBatch;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.hold.Latches;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.PeerProgress;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.shard.Shard;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the requests of one {@link CommandTask} at their replicas, one at a time. Used only by the task's thread. */
final class CommandSteps {
    static final String NO_ROOM = "scripts and transactions hold too much memory";
    private final Requests.Execute request;
    private final CommandTask.Shared shared;
    private final boolean mayAdd;
    private boolean awaitsBatch;
    private @Nullable Blocker blocker;
    private @Nullable TentativeBatch batch;
    private boolean hasJoined;

    /** Whether the present command is a read that has to mark {@link EarlyExpiries}. */
    private boolean marksExpired;

    /** The wall time of all commands of a whole call; 0 for other calls. */
    private long wholeMillis;

    /** Whether the commands of a whole call may add data. The first one decides that for all. */
    private boolean mayWholeAdd;

    CommandSteps(Requests.Execute request, CommandTask.Shared shared, boolean mayAdd) {
        this.request = request;
        this.shared = shared;
        this.mayAdd = mayAdd;
    }

    /** @param open the batch that takes the changes; null unless the call is batched */
    void beginTurn(@Nullable TentativeBatch open) {
        batch = open;
    }

    /** Begins a whole call, which has passed its {@link WholeCheck}. */
    void runAllAt(long nowMillis) {
        wholeMillis = nowMillis;
        mayWholeAdd =
                mayAdd && shared.caches().admits(request.requests().getFirst().key());
    }

    /** Whether a command has seen or made a change of that batch. */
    boolean hasJoined() {
        return hasJoined;
    }

    /** Whether a command has seen or made a change that is not durable yet. */
    boolean awaitsBatch() {
        return awaitsBatch;
    }

    /**
     * Runs the request with this index in the call. Null if it has to wait for its {@link #blocker}.
     *
     * @throws NotServedException if the replica refuses the request
     */
    @Nullable
    Execution run(int index, StorageState.Found found, Actor own) {
        return switch (request.requests().get(index)) {
            case Command command -> asReadOrWrite(command, request.id().plus(index), found, own);
            case LatchRequest latch -> onLatch(latch, found);
        };
    }

    /** What the last request has to wait for. */
    Blocker blocker() {
        return Objects.requireNonNull(blocker);
    }

    /**
     * A latch can be acquired on another thread while a whole call writes, and must not stop it halfway. The holder of
     * that latch reads through the shard, and so after the call.
     */
    private boolean hasPassedHolders(Command command) {
        return wholeMillis != 0 && command.writes();
    }

    private boolean isUndoable(Command command) {
        return request.mode().isUndoable() && writes(command);
    }

    private boolean writes(Command command) {
        return command.writes() || marksExpired;
    }

    /** The command as the holders of its key must see it. */
    private Command accessOf(Command command) {
        return marksExpired ? Command.of(Verbs.DEL, command.key()) : command;
    }

    private @Nullable Execution asReadOrWrite(Command command, CommandId id, StorageState.Found found, Actor own) {
        try {
            marksExpired = false;
            return onKey(command, id, found, own);
        } catch (EarlyExpiries.MustWriteException e) {
            marksExpired = true;
            return onKey(command, id, found, own);
        }
    }

    static long commandMillis(StorageState.Found found) {
        return found.replica().maintenance().peers().commandMillis(found.shard().clock());
    }

    /** Whether a call writes marks for {@link EarlyExpiries}: at an elected home, and at the only replica. */
    static boolean marksExpiries(Requests.Execute request, StorageState.Found found) {
        PeerProgress peers = found.replica().maintenance().peers();
        return request.mode().has(Requests.Execute.Option.BATCHED)
                || peers.areNone(request.mode().has(Requests.Execute.Option.LOCAL));
    }

    /** A wall time that the other possible homes of a replica's partition have reached. */
    static long reachedMillis(StorageState.Found found) {
        return found.replica()
                .maintenance()
                .peers()
                .reachedMillis(found.shard().clock().monotonicNanos());
    }

    /**
     * The wall time at which the commands take place. The sender can name that time, the <i>instant</i>, so that all
     * commands of a program see the same time. The instant counts only if it is near the own wall time, so that a
     * sender with a wrong clock makes no value expire early. The instant may be ahead by the grace period for which
     * expired values are kept. It may be behind by that period plus the time for which the key has been latched.
     */
    static long instantOf(Requests.Execute request, long wallMillis, long latchedMillis) {
        long wanted = request.instantMillis();
        boolean isKept = wanted >= wallMillis - latchedMillis - ExpiryIndex.GRACE_MILLIS;
        return wanted != 0 && isKept && wanted <= wallMillis + ExpiryIndex.GRACE_MILLIS ? wanted : wallMillis;
    }

    private @Nullable Execution onLatch(LatchRequest latch, StorageState.Found found) {
        Reply reply = LatchCalls.run(latch, request.holder(), found);
        blocker = reply == null ? found.replica().holds().latches().blocker(latch.key(), request.holder()) : null;
        return reply == null ? null : Execution.unchanged(reply);
    }

    private @Nullable Execution onKey(Command command, CommandId id, StorageState.Found found, Actor own) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        Key key = command.key();
        CommandRunner runner = replica.commands();
        Holders holders = shared.programs().holders();
        Holds holds = replica.holds();
        Latches latches = holds.latches();
        if (command.verb().equals(ObjectVerbs.EVICT)
                && (holders.blocker(holds, key, Holders.Access.EVICTION) != null
                        || !shared.caches().isVictim(key))) {
            return Execution.unchanged(Reply.of(false));
        } else if (command.verb().equals(Verbs.LISTED) && latches.isHeld(key)) {
            return Execution.unchanged(Reply.of(ListedKeys.mayExist(found, key)));
        }
        long nowNanos = request.holder() == 0 ? 0 : shard.clock().monotonicNanos();
        if (batch != null) {
            return inBatch(batch, command, id, found, nowNanos);
        }
        blocker = hasPassedHolders(command)
                ? null
                : holders.enter(holds, accessOf(command), request.holder(), isUndoable(command), nowNanos);
        if (blocker != null) {
            return null;
        }
        long heldNanos = request.holder() == 0 ? 0 : latches.heldNanos(key, nowNanos);
        boolean defers = request.mode().isUndoable() && (!runner.isStaged(key) || latches.isWritten(key));
        try {
            Execution execution = execute(command, id, found, own, heldNanos);
            // In these cases another node or a client can learn of the write before it is durable here. A read that
            // bypasses the shard sees only durable rows, and would miss the write. Announcing the key sends its reads
            // through the shard until the write is durable.
            if (execution.delta() != null
                    && (request.holder() != 0
                            || request.mode().storesWriteIds()
                            || request.requests().size() > 1)) {
                shard.announce(key);
            }
            // Once a latch is marked as used, writes of other regions wait for it, so that the program does not
            // overwrite what it has not read. The latch must not be marked after a refused command, which has read
            // nothing, and may need such a write before it can run.
            if (request.holder() != 0) {
                latches.used(key);
            }
            if (execution.delta() != null && request.mode().isUndoable()) {
                latches.written(key);
            }
            if (execution.delta() != null && execution.effect() == Executed.Effect.NONE) {
                awaitsBatch = true;
                shard.alsoChanged(replica);
            }
            return execution;
        } finally {
            if (runner.awaitsBatch(key) && defers) {
                shard.deferAlone(replica);
            } else if (runner.awaitsBatch(key)) {
                awaitsBatch = true;
                shard.alsoChanged(replica);
            }
        }
    }

    private @Nullable Execution inBatch(
            TentativeBatch open, Command command, CommandId id, StorageState.Found found, long nowNanos) {
        Replica replica = found.replica();
        Holds holds = replica.holds();
        Key key = command.key();
        blocker = hasPassedHolders(command)
                ? null
                : request.mode().mayBeRetry() && open.hasAttemptOf(id.toString())
                        ? open.program()
                        : shared.programs()
                                .holders()
                                .enter(holds, accessOf(command), request.holder(), open.program(), nowNanos);
        if (blocker != null) {
            return null;
        } else if (writes(command) && !open.mayWriteAt(replica)) {
            throw new NotServedException(
                    Refusal.Reason.STALE_PLACEMENT,
                    Refusal.Cause.HOME_NOT_READY,
                    "the replicas have yet to decide on earlier commands");
        }
        boolean seesOtherWrite =
                replica.commands().isStaged(key) && !open.program().hasWritten(key);
        try {
            long heldNanos = request.holder() == 0 ? 0 : holds.latches().heldNanos(key, nowNanos);
            Execution execution = execute(
                    command, id, found, Objects.requireNonNull(found.state().actor()), heldNanos);
            hasJoined |= open.program().hasWritten(key);
            return execution;
        } finally {
            if (seesOtherWrite) {
                awaitsBatch = true;
                found.shard().alsoChanged(replica);
            } else if (replica.commands().awaitsBatch(key)) {
                found.shard().deferAlone(replica);
            }
        }
    }

    private Execution execute(Command command, CommandId id, StorageState.Found found, Actor own, long heldNanos) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        // The hash of the arguments reveals an id that is reused for another command. Only a client that chooses its
        // ids can do that, and all its writes are marked as possible retries. So other commands need no hash.
        boolean mayBeRetry = request.mode().mayBeRetry();
        long digest = mayBeRetry ? ArgumentDigest.of(command) : ArgumentDigest.NONE;
        Execution earlier = mayBeRetry ? earlierAttempt(id, command, digest, replica) : null;
        if (earlier != null) {
            awaitsBatch = true;
            return earlier;
        }
        shard.allowPauses(replica);
        long nowMillis = wholeMillis != 0 ? wholeMillis : commandMillis(found);
        CommandRunner.Attempt attempt = new CommandRunner.Attempt(
                id,
                request.mode(),
                own,
                () -> shard.nextTime().max(HybridTime.ofMillis(nowMillis)),
                command.verb().equals(Verbs.LISTED)
                        ? ListedKeys.instantAt(found, nowMillis)
                        : instantOf(request, nowMillis, TimeUnit.NANOSECONDS.toMillis(heldNanos)),
                nowMillis,
                wholeMillis != 0 ? mayWholeAdd : mayAdd && shared.caches().admits(command.key()),
                marksExpiries(request, found)
                        ? new EarlyExpiries.OtherHomes(
                                () -> reachedMillis(found),
                                writes(command),
                                !mayAdd || command.verb().equals(Verbs.LISTED))
                        : null,
                request.maxReplyBytes());
        Execution execution = runOnOpenKey(found, command, attempt);
        if (execution.delta() != null && batch != null) {
            batch.add(
                    replica,
                    execution.delta(),
                    execution.requestId(),
                    () -> shared.recent().add(id, command, new RecentExecutions.Remembered(execution, digest)));
        } else if (execution.delta() != null && request.mode().keepsReplies()) {
            shared.recent().add(id, command, new RecentExecutions.Remembered(execution, digest));
        }
        return execution;
    }

    /** @throws NotServedException if the id belongs to a command with other arguments */
    private @Nullable Execution earlierAttempt(CommandId id, Command command, long digest, Replica replica) {
        RecentExecutions.Remembered earlier = shared.recent().find(id, command);
        Delta made = earlier == null ? null : earlier.execution().delta();
        if (earlier == null || made == null || !replica.has(made.events().getFirst())) {
            return null;
        }
        if (earlier.differsFrom(digest)) {
            throw new NotServedException(
                    Refusal.Reason.CHANGE_IMPOSSIBLE,
                    Refusal.Cause.REQUEST_ID_REUSED,
                    "its request id belongs to another write of the key");
        }
        return earlier.execution();
    }

    /** Runs a command, after the seal of its key if that is open and cannot take it. */
    private Execution runOnOpenKey(StorageState.Found found, Command command, CommandRunner.Attempt attempt) {
        Replica replica = found.replica();
        StagedProgram program = batch != null
                ? batch.program()
                : isUndoable(command)
                        ? shared.programs().openFor(request.holder(), request.instantMillis(), command.key())
                        : null;
        // A read has passed the holders, so only its own program can have opened the key.
        StagedProgram writer = request.holder() == 0 ? null : shared.programs().writerOf(command.key());
        StagedProgram owner = writer != null ? writer : program;
        if (owner == null) {
            return runInCache(replica.commands(), command, attempt, null);
        }
        if (!request.mode().epoch().isNone()) {
            owner.runsInEpoch();
        }
        OpenKeys keys = owner.openKeysAt(replica);
        while (true) {
            long before = keys.weightOf(command.key());
            try {
                Execution execution = program == null
                        ? runInCache(replica.commands(), command, attempt, keys)
                        : runUndoably(found, command, attempt, program, keys);
                long grown = keys.weightOf(command.key()) - before;
                if (grown > 0) {
                    shared.programs().holds(owner, command.key(), grown);
                }
                return execution;
            } catch (OpenKeys.MustSealException e) {
                Delta sealed = shared.programs().sealKey(owner, command.key(), replica, found.shard());
                if (sealed != null && batch != null && owner.equals(program)) {
                    batch.add(replica, sealed, "", () -> {});
                }
            }
        }
    }

    private Execution runUndoably(
            StorageState.Found found,
            Command command,
            CommandRunner.Attempt attempt,
            StagedProgram program,
            OpenKeys keys) {
        if (command.writes()
                && !(wholeMillis != 0 && hasJoined)
                && !shared.programs().hasRoomFor(program)) {
            throw new NotServedException(Refusal.Reason.OVERLOADED, NO_ROOM);
        }
        Replica replica = found.replica();
        replica.commands().beginUndoable(program, attempt.own());
        Execution execution = null;
        long undoBytes;
        try {
            execution = runInCache(replica.commands(), command, attempt, keys);
        } finally {
            undoBytes = replica.rollbackLog().endWrite();
            if (undoBytes > 0 && batch != null && (execution == null || execution.delta() == null)) {
                batch.spoil();
            }
            if (undoBytes > 0) {
                shared.programs()
                        .wrote(
                                program,
                                command.key(),
                                execution == null ? null : execution.delta(),
                                undoBytes,
                                found.replica(),
                                found.shard());
            }
        }
        return undoBytes == 0 || batch != null ? execution : execution.undoable(undoBytes);
    }

    /** Runs a command. If its database has a memory limit, and so is a cache that evicts keys, that limit applies. */
    private Execution runInCache(
            CommandRunner runner, Command command, CommandRunner.Attempt attempt, @Nullable OpenKeys keys) {
        try {
            Execution execution = runner.run(command, attempt, keys);
            shared.caches().ran(command, attempt.id(), execution);
            return Caches.asksForUse(command) && !(execution.reply() instanceof Reply.Nil)
                    ? execution.replying(shared.caches().useOf(command, runner.row(command.key())))
                    : execution;
        } catch (NotServedException e) {
            if (e.refusalCause() != Refusal.Cause.STORAGE_FULL) {
                throw e;
            }
            return Execution.unchanged(shared.caches().refuse(command.key(), e, mayAdd));
        }
    }
}
