package io.dotkv.storage.assigned;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The task that applies the writes of a program or a pipeline in one batch. It checks all of them before it stages the
 * first, so the replica takes all or none.
 */
final class PackedApply implements Task {
    private final StorageState state;
    private final Requests.ApplyAll request;
    private final List<StorageState.Found> places;
    private final Shared shared;
    private final CompletableFuture<Outcome<Confirmation>> answer = new CompletableFuture<>();

    record Shared(StagedPrograms programs, Quarantine quarantine) {}

    /** @param places the replica of each write */
    private PackedApply(StorageState state, Requests.ApplyAll request, List<StorageState.Found> places, Shared shared) {
        this.state = state;
        this.request = request;
        this.places = places;
        this.shared = shared;
    }

    static CompletionStage<Outcome<Confirmation>> start(StorageState state, Requests.ApplyAll request, Shared shared) {
        List<StorageState.Found> places = new ArrayList<>(request.writes().all().size());
        for (PackedWrites.Write write : request.writes().all()) {
            switch (state.find(write.delta().key(), request.placement(), Vote.NONE)) {
                case StorageState.Found found -> places.add(found);
                case StorageState.NotTaken(Refusal refusal) -> {
                    return CompletableFuture.completedFuture(Outcome.refused(refusal));
                }
            }
        }
        if (!state.mayConfirm()) {
            return CompletableFuture.completedFuture(Outcome.refused(state.withoutBoot()));
        }
        PackedApply task = new PackedApply(state, request, places, shared);
        task.submit();
        return task.answer;
    }

    private void submit() {
        shared.programs.rounds().submit(this, new LinkedHashSet<>(Lists.transform(places, StorageState.Found::shard)));
    }

    @Override
    public long sizeBytes() {
        return request.writes().weightBytes();
    }

    @Override
    public List<PartitionId> partitions() {
        return places.stream().map(found -> found.replica().partition()).toList();
    }

    @Override
    public @Nullable Replica stage() {
        try {
            return mayStage() ? stageAll() : null;
        } catch (DamagedRowException e) {
            shared.quarantine.note(e.key());
            answer.complete(Outcome.refused(state.damaged(e)));
        } catch (DamagedDataException e) {
            answer.complete(Outcome.refused(state.damaged(e)));
        }
        return places.getFirst().replica();
    }

    /** Whether the replica has a write of a program already. It is not applied again, because it may be void. */
    private boolean isKnown(int index) {
        PackedWrites.Write write = request.writes().all().get(index);
        return write.requestId().isEmpty()
                && places.get(index).replica().replicatedWrites().hasWhole(write.delta());
    }

    /** Whether all writes can be staged now. If not, this method has refused the task or made it wait for a holder. */
    private boolean mayStage() throws DamagedRowException {
        for (int index = 0; index < places.size(); index++) {
            Delta delta = request.writes().all().get(index).delta();
            Refusal refusal = refusal(places.get(index), delta);
            Blocker blocker = shared.programs
                    .holders()
                    .blocker(places.get(index).replica().holds(), delta.key(), Holders.Access.DELTA);
            if (refusal != null) {
                answer.complete(Outcome.refused(refusal));
                return false;
            } else if (blocker != null && !isKnown(index)) {
                blocker.await(this::submit);
                return false;
            }
        }
        return true;
    }

    private @Nullable Refusal refusal(StorageState.Found found, Delta delta) throws DamagedRowException {
        if (found.replica().isAbandoned()) {
            return state.notVoting(found.replica().partition());
        } else if (found.hasEnded(request.epoch())) {
            return state.epochEnded();
        } else if (!request.epoch().isNone()
                && found.replica().epochs().mayHaveForgotten(found.shard().clock())) {
            return state.refuseHere(
                    Refusal.Reason.STALE_PLACEMENT, "it does not know yet whether the home was replaced");
        }
        Refusal refusal = ReplicaWrites.refusal(found, delta, request.placement(), request.deadlineNanos());
        return refusal != null || found.replica().replicatedWrites().admitsWhole(delta) ? refusal : state.retired();
    }

    private Replica stageAll() throws DamagedRowException {
        for (int index = 0; index < places.size(); index++) {
            PackedWrites.Write write = request.writes().all().get(index);
            Replica replica = places.get(index).replica();
            Shard shard = places.get(index).shard();
            shard.announce(write.delta().key());
            shard.observe(write.delta());
            try {
                if (!isKnown(index)
                        && replica.replicatedWrites().applyWhole(write.delta(), WriteId.toSend(write.requestId()))
                                < 0) {
                    answer.complete(Outcome.refused(state.retired()));
                }
            } finally {
                shard.alsoChanged(replica);
            }
        }
        return places.getFirst().replica();
    }

    @Override
    public void durable() {
        long fence = 0;
        for (StorageState.Found found : places) {
            fence = Math.max(fence, found.replica().fence());
        }
        answer.complete(Outcome.done(new Confirmation(state.placement(), fence)));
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
