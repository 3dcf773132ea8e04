package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Claim;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.ObjectVerbs;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.Claims;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.Latches;
import io.dotkv.storage.collection.NotServedException;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.shard.Shard;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the commands of one {@link CommandTask} at their replicas, one at a time. The thread that runs the task. */
final class CommandSteps {
    private final StorageState.Found first;
    private final Requests.Execute request;
    private final CommandTask.Shared shared;
    private final boolean mayAdd;
    private boolean awaitsBatch;

    CommandSteps(StorageState.Found first, Requests.Execute request, CommandTask.Shared shared, boolean mayAdd) {
        this.first = first;
        this.request = request;
        this.shared = shared;
        this.mayAdd = mayAdd;
    }

    /** Whether a command has seen or made a change that is not durable yet. */
    boolean awaitsBatch() {
        return awaitsBatch;
    }

    /**
     * Runs the command with this index in the request. Null if it has to wait for its key.
     *
     * @throws NotServedException if the replica refuses it
     */
    @Nullable
    Execution run(int index, StorageState.Found found, Actor own) {
        Command command = request.commands().get(index);
        if (command.isLatchOperation()) {
            return onLatch(command, found.replica());
        }
        return command.verb().equals(Verbs.CONFIRM)
                ? confirm(command, found.replica(), own)
                : onKey(command, request.id().plus(index), found, own);
    }

    /**
     * Whether a command has to wait for the claims on its key. A write of a program waits for all of them. Otherwise
     * the end of a claim, which changes the key, would wait for the program while that may wait for the claim.
     */
    boolean waitsForClaims(Command command, Claims claims) {
        return isUndoable(command) ? claims.has(command.key()) : claims.block(command);
    }

    private boolean isUndoable(Command command) {
        return request.mode().isUndoable() && command.verb().writes();
    }

    @Nullable
    StagedProgram blocking(Command command) {
        boolean writes = command.verb().writes();
        return shared.programs().blocking(command.key(), !writes || isUndoable(command) ? request.holder() : 0, writes);
    }

    /**
     * When the commands take place. Expired values are kept for a grace period, and as long as their key is latched. A
     * sender whose clock is wrong by more than that period must not end any.
     */
    static long instantOf(Requests.Execute request, long wallMillis, long latchedMillis) {
        long wanted = request.instantMillis();
        boolean isKept = wanted >= wallMillis - latchedMillis - ExpiryIndex.GRACE_MILLIS;
        return wanted != 0 && isKept && wanted <= wallMillis + ExpiryIndex.GRACE_MILLIS ? wanted : wallMillis;
    }

    private @Nullable Execution onLatch(Command command, Replica replica) {
        Reply reply = LatchCommands.run(
                command,
                request.holder(),
                replica.commands().latches(),
                first.shard().clock(),
                first.state().shardCount());
        return reply == null ? null : Execution.unchanged(reply);
    }

    /**
     * Confirms a write only if this process has made it. For an earlier process the clock proves nothing, because it
     * also covers the lost events of a retired actor.
     */
    private Execution confirm(Command command, Replica replica, Actor own) {
        Dot dot = Execution.confirmedBy(command);
        if (dot == null || !dot.actor().equals(own) || !replica.has(dot)) {
            return Execution.unchanged(Reply.NIL);
        }
        awaitsBatch |= !replica.reading().clock().contains(dot);
        return Execution.unchanged(Reply.of(first.state().shardCount()));
    }

    private @Nullable Execution onKey(Command command, CommandId id, StorageState.Found found, Actor own) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        boolean isBlocked = blocking(command) != null;
        Key key = command.key();
        CommandRunner runner = replica.commands();
        Latches latches = runner.latches();
        Claims claims = runner.claims();
        // An eviction never waits for a latch, because the holder may be waiting for the eviction.
        if (command.verb().equals(ObjectVerbs.EVICT)
                && (isBlocked
                        || latches.isHeld(key)
                        || claims.has(key)
                        || !shared.caches().isVictim(key))) {
            return Execution.unchanged(Reply.of(false));
        }
        // The end of a claim never waits for a latch either: the holder cannot have seen the claimed elements.
        long heldNanos = request.holder() != 0
                ? latches.take(key, request.holder(), shard.clock().monotonicNanos())
                : latches.isHeld(key) && !Claim.isEndedBy(command) ? Latches.TAKEN : 0;
        if (heldNanos == Latches.TAKEN || isBlocked || waitsForClaims(command, claims)) {
            return null;
        }
        boolean defers = request.mode().isDeferred() && (!runner.isStaged(key) || latches.isWritten(key));
        try {
            Execution execution = execute(command, id, found, own, heldNanos);
            if (execution.delta() != null
                    && (request.holder() != 0
                            || request.mode().isNamed()
                            || request.onStaged() != null
                            || request.commands().size() > 1
                            || claims.has(key))) {
                shard.announce(key);
            }
            if (request.holder() != 0) {
                latches.used(key);
            }
            if (execution.delta() != null && request.mode().isDeferred()) {
                latches.written(key);
            }
            claims.ran(command, execution.reply(), shard.clock().monotonicNanos());
            return execution;
        } finally {
            if (runner.awaitsBatch(key) && defers && request.mode().isUndoable()) {
                shard.deferAlone(replica);
            } else if (runner.awaitsBatch(key) && defers) {
                shard.defer(replica, command.sizeBytes());
            } else if (runner.awaitsBatch(key)) {
                awaitsBatch = true;
                shard.alsoChanged(replica);
            }
        }
    }

    private Execution execute(Command command, CommandId id, StorageState.Found found, Actor own, long heldNanos) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        CommandRunner runner = replica.commands();
        // Only a client that chooses ids can use one twice, so other commands are spared the hashing.
        boolean mayBeRetry = request.mode().mayBeRetry();
        long digest = mayBeRetry ? ArgumentDigest.of(command) : ArgumentDigest.NONE;
        Execution earlier = mayBeRetry ? earlierAttempt(id, command, digest, replica) : null;
        if (earlier != null) {
            awaitsBatch = true;
            return earlier;
        }
        long wallMillis = shard.clock().wallMillis();
        shard.allowPauses(replica);
        CommandRunner.Attempt attempt = new CommandRunner.Attempt(
                id,
                request.mode(),
                own,
                shard::nextTime,
                instantOf(request, wallMillis, TimeUnit.NANOSECONDS.toMillis(heldNanos)),
                wallMillis,
                mayAdd && shared.caches().admits(command.key()));
        Command prepared = runner.claims().prepare(command);
        Execution execution =
                isUndoable(command) ? runUndoably(found, prepared, attempt) : runInCache(runner, prepared, attempt);
        execution = execution.replying(runner.claims().corrected(command, execution.reply()));
        if (execution.delta() != null && request.mode().isRemembered()) {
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

    private Execution runUndoably(StorageState.Found found, Command command, CommandRunner.Attempt attempt) {
        StagedProgram program = shared.programs().openFor(request.holder(), command.key());
        if (!shared.programs().hasRoomFor(program)) {
            throw new NotServedException(Refusal.Reason.OVERLOADED, "scripts and transactions hold too much memory");
        }
        Replica replica = found.replica();
        replica.commands().beginUndoable(program, attempt.own());
        Execution execution = null;
        long undoBytes;
        try {
            execution = runInCache(replica.commands(), command, attempt);
        } finally {
            undoBytes = replica.rollbackLog().endWrite();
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
        return undoBytes == 0 ? execution : execution.undoable(undoBytes);
    }

    /** Runs a command under the limit of its database, if that has one. */
    private Execution runInCache(CommandRunner runner, Command command, CommandRunner.Attempt attempt) {
        try {
            Execution execution = runner.run(command, attempt);
            shared.caches().ran(command, attempt.id(), execution);
            return Caches.asksForUse(command) && !(execution.reply() instanceof Reply.Nil)
                    ? Execution.unchanged(shared.caches().useOf(command, runner.row(command.key())))
                    : execution;
        } catch (NotServedException e) {
            if (e.refusalCause() != Refusal.Cause.STORAGE_FULL) {
                throw e;
            }
            return Execution.unchanged(shared.caches().refuse(command.key(), e, mayAdd));
        }
    }
}
