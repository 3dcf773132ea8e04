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
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.Claims;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.Latches;
import io.dotkv.storage.collection.NotServedException;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The shard task for commands. It runs the first ones of a request, up to one that cannot run. If they belong to
 * several shards, it runs in a {@linkplain JointRounds joint round}, so they take effect together. If the very first
 * waits for a latch, the task is queued again when that may be free.
 *
 * <p>It answers when all that the commands have seen and done is durable. A deferred request does not wait for the
 * changes of its own holder.
 */
final class CommandTask implements Task {

    /** No further command is begun after so many bytes of replies and changes. */
    static final long ANSWER_BYTES = 1 << 20;

    private final StorageState.Found first;
    private final Requests.Execute request;
    private final Shared shared;
    private final Collection<Shard> shards;
    private final boolean mayAdd;
    private final CompletableFuture<Outcome<List<Execution>>> answer = new CompletableFuture<>();
    private final List<Execution> done = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private boolean awaitsBatch;

    /** Those of the replica at which the next command waits for its key. */
    private @Nullable Latches awaited;

    /** What all tasks of a storage use. */
    record Shared(
            Quarantine quarantine, RecentExecutions recent, Caches caches, HomeDrain drain, StagedPrograms programs) {}

    CommandTask(StorageState.Found first, Requests.Execute request, Shared shared, boolean mayAdd) {
        this.first = first;
        this.request = request;
        this.shared = shared;
        this.mayAdd = mayAdd;
        this.shards = shardsOfCommands();
    }

    /** A long command stays with its own shard, where it lets other tasks pass. */
    private Collection<Shard> shardsOfCommands() {
        if (request.commands().size() == 1 || first.state().shardCount() == 1 || isLong()) {
            return List.of(first.shard());
        }
        Set<Shard> used = new LinkedHashSet<>();
        used.add(first.shard());
        for (Command command : request.commands()) {
            if (!command.isLatchOperation()
                    && first.state().find(first.state().partitionOf(command.key()))
                            instanceof StorageState.Found found) {
                used.add(found.shard());
            }
        }
        return used;
    }

    void submit() {
        shared.programs.rounds().submit(this, shards);
    }

    /** A task that has waited is not refused for a stalled engine. */
    private void resume() {
        if (shards.size() == 1) {
            first.shard().submit(this);
        } else {
            submit();
        }
    }

    CompletionStage<Outcome<List<Execution>>> answer() {
        return answer;
    }

    @Override
    public List<PartitionId> partitions() {
        return request.commands().stream()
                .map(command -> first.state().partitionOf(command.key()))
                .toList();
    }

    /** Earlier writes of the holder may be deferred, and must not become durable after these. */
    @Override
    public boolean mayOvertake() {
        return request.holder() == 0 && !request.mode().isDeferred();
    }

    @Override
    public boolean isLong() {
        for (Command command : request.commands()) {
            if (command.arguments().size() >= MANY_ELEMENTS) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long sizeBytes() {
        return request.sizeBytes();
    }

    @Override
    public boolean leavesBatchOpen() {
        return true;
    }

    @Override
    public @Nullable Replica stage() {
        endWait();
        StorageState state = first.state();
        Actor own = state.actor();
        if (own == null || first.shard().isExpired(request.deadlineNanos())) {
            answer.complete(Outcome.refused(own == null ? state.withoutBoot() : state.expired()));
            return null;
        }
        if (shared.drain.refuses(state, request)) {
            answer.complete(Outcome.refused(state.homeMoves()));
            return null;
        }
        Refusal refusal = null;
        long bytes = 0;
        int steps = 0;
        while (done.size() < request.commands().size() && bytes < ANSWER_BYTES && steps < Requests.Execute.STEPS) {
            Command command = request.commands().get(done.size());
            if (!(state.find(
                                    command.key(),
                                    request.placement(),
                                    Vote.needed(request.mode().isLocal()))
                            instanceof StorageState.Found found)
                    || !(command.isLatchOperation() || shards.contains(found.shard()))) {
                refusal = state.stale(request.placement());
                break;
            }
            int before = done.size();
            refusal = run(command, found, own);
            if (done.size() == before) {
                break;
            }
            bytes += done.getLast().weightBytes();
            steps += stepsOf(command, done.getLast());
        }
        if (done.isEmpty() && refusal != null) {
            answer.complete(Outcome.refused(refusal));
        } else if (done.isEmpty()) {
            awaitKeyOf(request.commands().getFirst());
        } else if (!awaitsBatch) {
            answerDone();
        }
        return awaitsBatch ? first.replica() : null;
    }

    private void awaitKeyOf(Command command) {
        CommandRunner runner = first.replica().commands();
        Key key = command.key();
        StagedProgram program = command.isLatchOperation() ? null : blocking(command);
        if (!command.isLatchOperation() && waitsForClaims(command, runner.claims())) {
            runner.claims().await(key, this::resume);
        } else if (program != null && (!runner.latches().blocks(key, request.holder()) || Claim.isEndedBy(command))) {
            program.await(this::resume);
        } else {
            awaited = runner.latches();
            awaited.await(key, this::resume);
        }
    }

    /** The end of a claim changes the key, and would have to wait for a program that may in turn wait for it. */
    private boolean waitsForClaims(Command command, Claims claims) {
        return isUndoable(command) ? claims.has(command.key()) : claims.block(command);
    }

    private boolean isUndoable(Command command) {
        return request.mode().isUndoable() && command.verb().writes();
    }

    private @Nullable StagedProgram blocking(Command command) {
        boolean writes = command.verb().writes();
        return shared.programs.blocking(command.key(), !writes || isUndoable(command) ? request.holder() : 0, writes);
    }

    private void endWait() {
        if (awaited != null) {
            awaited.resumed();
            awaited = null;
        }
    }

    private static int stepsOf(Command command, Execution execution) {
        Delta delta = execution.delta();
        return command.arguments().size() + (delta == null ? 0 : delta.parts().size());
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

    /** Adds the execution of a command to those that are done, unless the command is refused or waits for a latch. */
    private @Nullable Refusal run(Command command, StorageState.Found found, Actor own) {
        Replica replica = found.replica();
        StorageState state = first.state();
        if (replica.isAbandoned()) {
            return state.notHeld(replica.partition());
        } else if (request.placement() < replica.placement()) {
            return state.stale(request.placement(), replica.placement());
        } else if (replica.maintenance().isRetired(own)) {
            return state.superseded(own);
        }
        try {
            Execution execution = command.isLatchOperation()
                    ? onLatch(command, replica)
                    : command.verb().equals(Verbs.CONFIRM)
                            ? confirm(command, replica, own)
                            : onKey(command, found, own);
            if (execution != null) {
                done.add(execution);
                replicas.add(replica);
            }
            return null;
        } catch (NotServedException e) {
            e.damaged().ifPresent(shared.quarantine::note);
            return state.refuseHere(e.reason(), String.valueOf(e.getMessage())).because(e.refusalCause());
        } catch (DamagedDataException e) {
            return state.damaged(e);
        }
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
     * The clock also covers the lost events of earlier processes once these are retired, so it tells nothing of those.
     */
    private Execution confirm(Command command, Replica replica, Actor own) {
        Dot dot = Execution.confirmedBy(command);
        if (dot == null || !dot.actor().equals(own) || !replica.has(dot)) {
            return Execution.unchanged(Reply.NIL);
        }
        awaitsBatch |= !replica.reading().clock().contains(dot);
        return Execution.unchanged(Reply.of(first.state().shardCount()));
    }

    private @Nullable Execution onKey(Command command, StorageState.Found found, Actor own) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        boolean isBlocked = blocking(command) != null;
        Key key = command.key();
        CommandRunner runner = replica.commands();
        Latches latches = runner.latches();
        Claims claims = runner.claims();
        // An eviction never waits for a latch, because the holder may be waiting for the eviction.
        if (command.verb().equals(ObjectVerbs.EVICT)
                && (isBlocked || latches.isHeld(key) || claims.has(key) || !shared.caches.isVictim(key))) {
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
            Execution execution = execute(command, found, own, heldNanos);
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

    private Execution execute(Command command, StorageState.Found found, Actor own, long heldNanos) {
        Replica replica = found.replica();
        Shard shard = found.shard();
        CommandRunner runner = replica.commands();
        CommandId id = request.id().plus(done.size());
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
                mayAdd && shared.caches.admits(command.key()));
        Command prepared = runner.claims().prepare(command);
        Execution execution =
                isUndoable(command) ? runUndoably(found, prepared, attempt) : runInCache(runner, prepared, attempt);
        execution = execution.replying(runner.claims().corrected(command, execution.reply()));
        if (execution.delta() != null && request.mode().isRemembered()) {
            shared.recent.add(id, command, new RecentExecutions.Remembered(execution, digest));
        }
        return execution;
    }

    /** @throws NotServedException if the id belongs to a command with other arguments */
    private @Nullable Execution earlierAttempt(CommandId id, Command command, long digest, Replica replica) {
        RecentExecutions.Remembered earlier = shared.recent.find(id, command);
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
        StagedProgram program = shared.programs.openFor(request.holder());
        if (!shared.programs.hasRoomFor(program)) {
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
                shared.programs.wrote(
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
            shared.caches.ran(command, attempt.id(), execution);
            return Caches.asksForUse(command) && !(execution.reply() instanceof Reply.Nil)
                    ? Execution.unchanged(shared.caches.useOf(command, runner.row(command.key())))
                    : execution;
        } catch (NotServedException e) {
            if (e.refusalCause() != Refusal.Cause.STORAGE_FULL) {
                throw e;
            }
            return Execution.unchanged(shared.caches.refuse(command.key(), e, mayAdd));
        }
    }

    /**
     * A change that carries other leaves or a share leaves only when it is durable. Those may hold additions whose
     * names a crash would lose, so that their retries would count twice.
     */
    @Override
    public boolean tellsWhenStaged() {
        Delta delta = request.onStaged() == null || done.size() != 1
                ? null
                : done.getFirst().delta();
        if (delta == null || !delta.parts().isEmpty()) {
            return false;
        }
        for (Leaf leaf : delta.leaves()) {
            if (Cancels.isShare(leaf) || !delta.events().contains(leaf.dot())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void staged() {
        if (tellsWhenStaged()) {
            Objects.requireNonNull(request.onStaged()).accept(done.getFirst());
        }
    }

    @Override
    public void durable() {
        if (!answer.isDone()) {
            answerDone();
        }
    }

    /**
     * A fence counts only if it is read when the change is durable, so a deferred change gets it with its confirmation.
     */
    private void answerDone() {
        for (int index = 0; index < done.size() && !request.mode().isDeferred(); index++) {
            if (done.get(index).delta() != null
                    || request.commands().get(index).verb().equals(Verbs.CONFIRM)) {
                done.set(index, done.get(index).durable(replicas.get(index).fence()));
            }
        }
        answer.complete(Outcome.done(done));
    }

    @Override
    public void failed(String reason) {
        answer.complete(Outcome.unknown(reason));
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        endWait();
        answer.complete(Outcome.refused(first.state().refuseHere(reason, detail)));
    }
}
