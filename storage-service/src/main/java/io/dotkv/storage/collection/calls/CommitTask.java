package io.dotkv.storage.collection.calls;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The task that commits an atomic program, in one batch for all replicas of this storage that it has written. */
final class CommitTask implements Task {
    private static final long TASK_BYTES = 256;
    private static final Outcome<HomeCall.Verdict> UNDONE = Outcome.done(new HomeCall.Verdict.Undone());

    private final StorageState state;
    private final HomeCall.Commit request;
    private final StagedPrograms programs;
    private final StagedProgram program;
    private final SequencedMap<Replica, Shard> replicas;
    private final CompletableFuture<Outcome<HomeCall.Verdict>> answer = new CompletableFuture<>();

    private CommitTask(StorageState state, HomeCall.Commit request, StagedPrograms programs, StagedProgram program) {
        this.state = state;
        this.request = request;
        this.programs = programs;
        this.program = program;
        this.replicas = program.replicas();
    }

    static CompletionStage<Outcome<HomeCall.Verdict>> start(
            StorageState state, HomeCall.Commit request, CommandTask.Shared shared) {
        StagedProgram program = shared.programs().renew(request.holder());
        if (shared.drain().refuses(state, request)) {
            return CompletableFuture.completedFuture(Outcome.refused(state.homeMoves()));
        } else if (program == null) {
            return CompletableFuture.completedFuture(UNDONE);
        }
        CommitTask task = new CommitTask(state, request, shared.programs(), program);
        shared.programs().rounds().submit(task, new LinkedHashSet<>(task.replicas.sequencedValues()));
        return task.answer;
    }

    @Override
    public long sizeBytes() {
        return TASK_BYTES;
    }

    @Override
    public boolean leavesBatchOpen() {
        return true;
    }

    @Override
    public List<PartitionId> partitions() {
        return replicas.sequencedKeySet().stream().map(Replica::partition).toList();
    }

    @Override
    public boolean mayOvertake() {
        return false;
    }

    @Override
    public @Nullable Replica stage() {
        Refusal refusal = refusal();
        if (refusal == null && programs.stageCommit(program, request)) {
            return replicas.firstEntry().getKey();
        }
        answer.complete(refusal == null ? UNDONE : Outcome.refused(refusal));
        return null;
    }

    private @Nullable Refusal refusal() {
        for (Replica replica : replicas.sequencedKeySet()) {
            if (request.placement() < replica.placement()) {
                return state.stale(request.placement(), replica.placement());
            }
        }
        return replicas.firstEntry().getValue().isExpired(request.deadlineNanos()) ? state.expired() : null;
    }

    @Override
    public void durable() {
        long fence = 0;
        for (Replica replica : replicas.sequencedKeySet()) {
            fence = Math.max(fence, replica.fence());
        }
        programs.committed(program);
        answer.complete(Outcome.done(new HomeCall.Verdict.Committed(fence)));
    }

    @Override
    public void failed(String reason) {
        answer.complete(Outcome.unknown(reason));
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        answer.complete(Outcome.refused(state.refuseHere(reason, detail)));
    }
}
