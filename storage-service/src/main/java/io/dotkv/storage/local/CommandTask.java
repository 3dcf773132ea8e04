package io.dotkv.storage.local;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.NotServedException;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The shard task for commands. It runs the first ones of a request, up to one that belongs to another shard or cannot
 * run. If the very first waits for a latch, the task is queued again when that may be free.
 */
final class CommandTask implements Task {

    /** No further command is begun after so many bytes of replies and changes. */
    static final long ANSWER_BYTES = 1 << 20;

    private final StorageState.Found first;
    private final Requests.Execute request;
    private final Quarantine quarantine;
    private final RecentExecutions recent;
    private final boolean mayAdd;
    private final CompletableFuture<Outcome<List<Execution>>> answer = new CompletableFuture<>();
    private final List<Execution> done = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private boolean awaitsBatch;

    CommandTask(
            StorageState.Found first,
            Requests.Execute request,
            Quarantine quarantine,
            RecentExecutions recent,
            boolean mayAdd) {
        this.first = first;
        this.request = request;
        this.quarantine = quarantine;
        this.recent = recent;
        this.mayAdd = mayAdd;
    }

    CompletionStage<Outcome<List<Execution>>> answer() {
        return answer;
    }

    @Override
    public long sizeBytes() {
        return request.sizeBytes();
    }

    @Override
    public @Nullable Replica stage() {
        StorageState state = first.state();
        Actor own = state.actor();
        if (own == null || first.shard().isExpired(request.deadlineNanos())) {
            answer.complete(Outcome.refused(own == null ? state.withoutBoot() : state.expired()));
            return null;
        }
        Refusal refusal = null;
        long bytes = 0;
        int steps = 0;
        while (refusal == null
                && done.size() < request.commands().size()
                && bytes < ANSWER_BYTES
                && steps < Requests.Execute.STEPS) {
            Command command = request.commands().get(done.size());
            if (!(state.find(command.key(), request.placement(), true) instanceof StorageState.Found found)
                    || !found.shard().equals(first.shard())) {
                refusal = done.isEmpty() ? state.stale(request.placement()) : null;
                break;
            } else if (!isRelease(command)
                    && found.replica().commands().latches().blocks(command.key(), request.holder())) {
                if (done.isEmpty()) {
                    found.replica()
                            .commands()
                            .latches()
                            .await(command.key(), () -> found.shard().submit(this));
                    return null;
                }
                break;
            } else {
                refusal = run(command, found.replica(), own);
                bytes += refusal == null ? done.getLast().weightBytes() : 0;
                steps += refusal == null ? stepsOf(command, done.getLast()) : 0;
            }
        }
        if (refusal != null && done.isEmpty()) {
            answer.complete(Outcome.refused(refusal));
        } else if (!awaitsBatch) {
            answer.complete(Outcome.done(done));
        }
        return awaitsBatch ? first.replica() : null;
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

    private static boolean isRelease(Command command) {
        return command.verb().equals(Verbs.RELEASE);
    }

    private @Nullable Refusal run(Command command, Replica replica, Actor own) {
        StorageState state = first.state();
        if (replica.isAbandoned()) {
            return state.notHeld(replica.partition());
        } else if (request.placement() < replica.placement()) {
            return state.stale(request.placement(), replica.placement());
        } else if (replica.maintenance().isRetired(own)) {
            return state.superseded(own);
        }
        try {
            done.add(execute(command, replica, own));
            replicas.add(replica);
            return null;
        } catch (NotServedException e) {
            e.damaged().ifPresent(quarantine::note);
            return state.refuseHere(e.reason(), String.valueOf(e.getMessage())).because(e.refusalCause());
        } catch (DamagedDataException e) {
            return state.damaged(e);
        } finally {
            if (replica.commands().awaitsBatch(command.key())) {
                awaitsBatch = true;
                first.shard().alsoChanged(replica);
            }
        }
    }

    private Execution execute(Command command, Replica replica, Actor own) {
        Shard shard = first.shard();
        CommandRunner runner = replica.commands();
        if (isRelease(command)) {
            runner.latches().release(command.key(), request.holder());
            return Execution.unchanged(Reply.OK);
        }
        long heldNanos = request.holder() == 0
                ? 0
                : runner.latches()
                        .take(command.key(), request.holder(), shard.clock().monotonicNanos());
        CommandId id = request.id().plus(done.size());
        Execution earlier = request.mode().mayBeRetry() ? recent.find(id, command) : null;
        Delta made = earlier == null ? null : earlier.delta();
        if (earlier != null && made != null && replica.has(made.events().getFirst())) {
            awaitsBatch = true;
            return earlier;
        }
        long wallMillis = shard.clock().wallMillis();
        Execution execution = runner.run(
                command,
                new CommandRunner.Attempt(
                        id,
                        request.mode(),
                        own,
                        shard::nextTime,
                        instantOf(request, wallMillis, TimeUnit.NANOSECONDS.toMillis(heldNanos)),
                        wallMillis,
                        mayAdd));
        if (execution.delta() != null && request.mode().isRemembered()) {
            recent.add(id, command, execution);
        }
        return execution;
    }

    @Override
    public void durable() {
        if (!answer.isDone()) {
            for (int index = 0; index < done.size(); index++) {
                if (done.get(index).delta() != null) {
                    done.set(index, done.get(index).durable(replicas.get(index).fence()));
                }
            }
            answer.complete(Outcome.done(done));
        }
    }

    @Override
    public void failed(String reason) {
        answer.complete(Outcome.unknown(reason));
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        answer.complete(Outcome.refused(first.state().refuseHere(reason, detail)));
    }
}
