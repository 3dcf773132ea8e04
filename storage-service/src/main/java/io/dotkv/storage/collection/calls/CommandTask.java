package io.dotkv.storage.collection.calls;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.ReceiptReplies;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.cache.Caches;
import io.dotkv.storage.collection.ReplyLimit;
import io.dotkv.storage.commit.HomeBatches;
import io.dotkv.storage.commit.TentativeBatch;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.NotServedException;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The shard task for a call that brings commands. It runs the requests of the call in order, and stops before the first
 * one that cannot run. If the requests belong to several shards, the task runs in a
 * {@linkplain JointRounds joint round}. If the very first request has to wait for a holder of its key, the task is
 * queued again when the holder may have gone.
 *
 * <p>The task answers when all that the commands have read and written is durable. The exception is a <i>deferred</i>
 * call, whose program commits later: the task then does not wait for the changes of that program.
 */
final class CommandTask implements Task {

    /** Larger replies do not wait for a group, which would hold all their memory at once. */
    private static final long GROUPED_BYTES = 64 << 10;

    /** A whole call holds no key while it waits, so some key could always be busy. Its sender then takes latches. */
    private static final int MAX_WHOLE_WAITS = 8;

    private final StorageState.Found first;
    private final Requests.Execute request;
    private final Shared shared;
    private final Collection<Shard> shards;
    private final CommandSteps steps;
    private final UnaryOperator<List<Execution>> summary;
    private final CompletableFuture<Outcome<List<Execution>>> answer = new CompletableFuture<>();
    private final List<Execution> done = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final AtomicInteger reached = new AtomicInteger(-1);

    /** What the first request waits for, until the task has its next turn. */
    private @Nullable Blocker awaited;

    private long latchExpiriesBeforeWait;
    private int waits;

    record Shared(
            Quarantine quarantine,
            RecentExecutions recent,
            Caches caches,
            HomeDrain drain,
            CommandPauses pauses,
            StagedPrograms programs,
            HomeBatches batches) {}

    /** @param summary makes the answer, and the receipt, from the executions */
    CommandTask(
            StorageState.Found first,
            Requests.Execute request,
            Shared shared,
            boolean mayAdd,
            UnaryOperator<List<Execution>> summary) {
        this.summary = summary;
        this.first = first;
        this.request = request;
        this.shared = shared;
        this.steps = new CommandSteps(request, shared, mayAdd);
        this.shards = shardsOfCommands();
    }

    /**
     * The replica of a key, if the replica votes and is the home of the call's epoch. For a local call it is enough
     * that it votes in its own region.
     */
    static StorageState.Lookup find(StorageState state, Requests.Execute request, Key key) {
        StorageState.Lookup lookup =
                state.find(key, request.placement(), Vote.needed(request.mode().has(Requests.Execute.Option.LOCAL)));
        return lookup instanceof StorageState.Found found && !EpochCalls.admits(found, request)
                ? new StorageState.NotTaken(state.homeMoves())
                : lookup;
    }

    /**
     * The shards that the task needs. A call with a command of many arguments takes only the shard of its first key,
     * and stops before the first command of another shard. A shard that works alone can pause such a slow command to
     * run the tasks of other partitions, which would otherwise wait for it.
     */
    private Collection<Shard> shardsOfCommands() {
        if (request.requests().size() == 1 || first.state().shardCount() == 1 || isLong()) {
            return List.of(first.shard());
        }
        Set<Shard> used = new LinkedHashSet<>();
        used.add(first.shard());
        for (KeyRequest command : request.requests()) {
            if (!(command instanceof LatchRequest)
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

    /**
     * Queues the task again after it has waited for a holder of its key. A storage refuses new writes while its engine
     * is stalled, but a resumed task that needs only one shard skips that check.
     */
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

    /** The index of the request that has begun last. Any thread may read it, and that does not keep the task alive. */
    AtomicInteger reached() {
        return reached;
    }

    @Override
    public List<PartitionId> partitions() {
        return request.requests().stream()
                .map(command -> first.state().partitionOf(command.key()))
                .toList();
    }

    /**
     * Whether the task may run before earlier tasks of other partitions, while the shard pauses a slow task. The task
     * of a program may not, because earlier writes of that program may still wait for its commit.
     */
    @Override
    public boolean mayOvertake() {
        return request.holder() == 0 && !request.mode().isUndoable();
    }

    @Override
    public boolean isLong() {
        for (KeyRequest command : request.requests()) {
            if (command.argumentCount() >= MANY_ELEMENTS) {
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
        boolean mayBeOrphan = mayBeOrphan();
        endWait();
        StorageState state = first.state();
        Actor own = state.actor();
        if (own == null || first.shard().isExpired(request.deadlineNanos())) {
            answer.complete(Outcome.refused(own == null ? state.withoutBoot() : state.expired()));
            return null;
        }
        if (mayBeOrphan) {
            answer.complete(Outcome.refused(
                    state.refuseHere(Refusal.Reason.OVERLOADED, "a latch has expired while the call waited")));
            return null;
        }
        CallTicket ticket = request.ticket();
        if (shared.drain.refuses(state, request) || (ticket != null && shared.batches.isSpent(ticket))) {
            answer.complete(Outcome.refused(state.homeMoves()));
            return null;
        }
        if (shared.pauses.refuses(state, request)) {
            answer.complete(Outcome.refused(state.pauses()));
            return null;
        }
        TentativeBatch batch = request.mode().isBatched() ? shared.batches.batchFor(first) : null;
        steps.beginTurn(batch);
        boolean isWhole = request.mode().has(Requests.Execute.Option.WHOLE);
        if (isWhole && !beginWhole(batch)) {
            return null;
        }
        boolean mayStop = !isWhole || !request.requests().getFirst().writes();
        Refusal refusal = null;
        long bytes = 0;
        ReplyLimit replies = new ReplyLimit(request.maxReplyBytes());
        long receiptBytes = 0;
        int work = 0;
        while (done.size() < request.requests().size()) {
            KeyRequest command = request.requests().get(done.size());
            if (mayStop
                    && (bytes >= ReplyLimit.ANSWER_BYTES
                            || work >= Requests.Execute.STEPS
                            || replies.isReached()
                            || (ticket != null && !ReceiptReplies.hasRoomFor(command, replies.bytes())))) {
                break;
            }
            StorageState.Lookup lookup = find(state, request, command.key());
            if (!(lookup instanceof StorageState.Found found)
                    || !(command instanceof LatchRequest || shards.contains(found.shard()))) {
                refusal = lookup instanceof StorageState.NotTaken(Refusal why)
                                && why.reason() == Refusal.Reason.STALE_PLACEMENT
                        ? why
                        : state.stale(request.placement());
                break;
            }
            int before = done.size();
            reached.lazySet(before);
            refusal = run(found, own);
            if (done.size() == before) {
                break;
            }
            replies.add(done.getLast());
            receiptBytes = before == 0 || command.writes() ? replies.bytes() : receiptBytes;
            if (Reply.hasCause(done.getLast().reply(), Reply.Cause.TOO_LONG)) {
                // The Redis port runs a long command in steps, and the next commands must not overtake it.
                break;
            }
            bytes += done.getLast().weightBytes();
            work += stepsOf(command, done.getLast());
        }
        if (done.isEmpty() && refusal != null) {
            answer.complete(Outcome.refused(refusal));
        } else if (done.isEmpty()) {
            await(steps.blocker());
        } else if (batch != null && steps.hasJoined()) {
            first.shard().holdReplies(replies.bytes());
            answerAfter(batch, receiptBytes);
            return null;
        } else if (steps.awaitsBatch()) {
            first.shard().holdReplies(replies.bytes());
        } else if (shards.size() == 1 && mayOvertake() && replies.bytes() <= GROUPED_BYTES) {
            first.shard().answerInGroup(this);
        } else {
            answerDone();
        }
        return steps.awaitsBatch() ? first.replica() : null;
    }

    /** Returns false if the call has been answered, or waits. */
    private boolean beginWhole(@Nullable TentativeBatch batch) {
        switch (WholeCheck.of(request, first.state(), shards, shared.programs, batch)) {
            case WholeCheck.Runs(long nowMillis) -> {
                steps.runAllAt(nowMillis);
                return true;
            }
            case WholeCheck.LacksRoom _ ->
                answer.complete(
                        Outcome.refused(first.state().refuseHere(Refusal.Reason.OVERLOADED, CommandSteps.NO_ROOM)));
            case WholeCheck.Waits(Blocker blocker) when waits < MAX_WHOLE_WAITS -> await(blocker);
            case WholeCheck.Waits _, WholeCheck.Declined _ ->
                answer.complete(Outcome.done(List.of(Execution.unchanged(Allowance.NOT_WHOLE))));
        }
        return false;
    }

    private void await(Blocker blocker) {
        awaited = blocker;
        waits++;
        latchExpiriesBeforeWait = first.state().latchExpiries();
        blocker.await(this::resume);
    }

    /** A call whose batch is void has changed nothing, so its coordinator may send it again. */
    private void answerAfter(TentativeBatch batch, long receiptBytes) {
        replicas.forEach(batch::uses);
        if (steps.awaitsBatch()) {
            batch.leaveLate();
        }
        CallTicket ticket = request.ticket();
        boolean hasChanged = Iterables.any(done, Execution::hasWritten);
        var _ = batch.join(
                        ticket != null && hasChanged
                                ? List.of(
                                        ReceiptReplies.receiptOf(ticket, summary.apply(untilLastWrite()), receiptBytes))
                                : List.of(),
                        request.deadlineNanos())
                .thenAccept(end -> answer.complete(
                        end instanceof Outcome.Done<Boolean>(Boolean isCommitted) && !isCommitted
                                ? Outcome.refused(first.state().recovers())
                                : end.map(_ -> summary.apply(done))));
    }

    /** The reads after the last write need no receipt, because they can run again. */
    private List<Execution> untilLastWrite() {
        int count = done.size();
        while (count > 1 && !request.requests().get(count - 1).writes()) {
            count--;
        }
        return done.subList(0, count);
    }

    /**
     * Whether the call of a program may be from a node that has failed while the call waited. Each such call would
     * latch its key for a whole lease, one after the other. So it is refused, and a live sender repeats it.
     * An expiry in any partition counts, because the holder of the key may have waited for that latch.
     */
    private boolean mayBeOrphan() {
        return awaited != null
                && request.holder() != 0
                && !request.mode().epoch().isNone()
                && first.state().latchExpiries() != latchExpiriesBeforeWait;
    }

    private void endWait() {
        if (awaited != null) {
            awaited.resumed();
            awaited = null;
        }
    }

    private static int stepsOf(KeyRequest command, Execution execution) {
        Delta delta = execution.delta();
        return command.argumentCount() + (delta == null ? 0 : delta.parts().size());
    }

    /** Why a replica that was found runs no request of this call; null if it does. The storage must have a boot. */
    static @Nullable Refusal refusalAt(StorageState.Found found, Requests.Execute request) {
        Replica replica = found.replica();
        StorageState state = found.state();
        Actor own = Objects.requireNonNull(state.actor());
        if (replica.isAbandoned()) {
            return state.notHeld(replica.partition());
        } else if (request.placement() < replica.placement()) {
            return state.stale(request.placement(), replica.placement());
        }
        return replica.maintenance().isRetired(own) ? state.superseded(own) : null;
    }

    /** Runs the next request and keeps its execution, unless it has to wait. Returns its refusal, or null. */
    private @Nullable Refusal run(StorageState.Found found, Actor own) {
        Replica replica = found.replica();
        StorageState state = first.state();
        Refusal refusal = refusalAt(found, request);
        if (refusal != null) {
            return refusal;
        }
        try {
            Execution execution = steps.run(done.size(), found, own);
            if (execution != null) {
                done.add(execution);
                replicas.add(replica);
            }
            return null;
        } catch (NotServedException e) {
            e.damaged().ifPresent(shared.quarantine::note);
            return state.refuseHere(e.reason(), String.valueOf(e.getMessage())).because(e.refusalCause());
        } catch (ReplyLimit.ExceededException e) {
            return e.refusal(state.placement());
        } catch (DamagedDataException e) {
            return state.damaged(e);
        }
    }

    @Override
    public void durable() {
        if (!answer.isDone()) {
            answerDone();
        }
    }

    /**
     * Answers with the executions and their fences. A fence is valid only if it is read when the change is durable. A
     * replica raises its fence before it takes a snapshot for a replica that catches up, so then either that snapshot
     * has the change, or the answer has the raised fence. A deferred change is not durable yet. It gets its fence with
     * its commit.
     */
    private void answerDone() {
        for (int index = 0; index < done.size() && !request.mode().isUndoable(); index++) {
            if (done.get(index).delta() != null) {
                done.set(index, done.get(index).durable(replicas.get(index).fence()));
            }
        }
        answer.complete(Outcome.done(summary.apply(done)));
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
