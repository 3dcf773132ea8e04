package io.dotkv.storage.commit;

import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Task;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Makes a segment of the writes that a program has in memory. It runs at all shards of the program. */
final class SpillTask implements Task {
    private final HomeBatches home;
    private final StorageState state;
    private final BatchCall.SpillProgram call;
    private final StagedProgram program;
    private final CompletableFuture<Outcome<BatchCall.Spilled>> answer = new CompletableFuture<>();
    private BatchCall.Spilled spilled = BatchCall.Spilled.NOTHING;

    private SpillTask(HomeBatches home, StorageState state, BatchCall.SpillProgram call, StagedProgram program) {
        this.home = home;
        this.state = state;
        this.call = call;
        this.program = program;
    }

    static CompletionStage<Outcome<BatchCall.Spilled>> start(
            HomeBatches home, StorageState state, BatchCall.SpillProgram call) {
        StagedPrograms programs = home.ports().programs();
        StagedProgram program = programs.renew(call.holder());
        if (program == null) {
            return CompletableFuture.completedFuture(Outcome.done(BatchCall.Spilled.NOTHING));
        }
        SpillTask task = new SpillTask(home, state, call, program);
        programs.rounds().insist(task, new LinkedHashSet<>(program.replicas().sequencedValues()));
        return task.answer;
    }

    /**
     * Stages the next segment of a program, unless it has no writes in memory.
     *
     * @param isBatched whether other replicas need the writes
     * @return false if an open key cannot be sealed, so that the program has to be undone
     */
    static boolean spill(HomeBatches home, StagedProgram program, ProgramId id, boolean isBatched) {
        BatchPorts ports = home.ports();
        if (!ports.sealKeys(program, (_, _) -> {})) {
            return false;
        }
        List<PackedWrites.Write> writes = program.writes().all();
        if (writes.isEmpty()) {
            return true;
        }
        BatchId batch = isBatched ? Objects.requireNonNullElseGet(program.batch(), home::nextId) : null;
        if (batch != null) {
            SegmentStore store = ports.held().segments();
            var _ = store.add(
                    batch,
                    program.segments(),
                    List.of(PackedWrites.joining(writes).encode()));
            store.keepWhile(batch, program::isUndecided);
        }
        ports.programs().spill(program, id, batch);
        return true;
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public boolean needsSync() {
        return false;
    }

    @Override
    public boolean isLong() {
        return true;
    }

    @Override
    public boolean awaitsWrite() {
        return spilled.segments() > 0;
    }

    @Override
    public @Nullable Replica stage() {
        boolean isSound = program.isOpenFor(call.holder())
                && program.isMeantBy(call.program(), call.writes())
                && (program.segments() == 0 || call.isBatched() == (program.batch() != null));
        if (isSound
                && home.ports().programs().hasRoomForKeys()
                && home.ports().held().segments().hasRoomForRows(program.batch(), program.heldBytes())) {
            isSound = spill(home, program, call.program(), call.isBatched());
            spilled = isSound ? new BatchCall.Spilled(program.segments(), program.batch()) : spilled;
        }
        if (!isSound) {
            home.ports().programs().undo(program);
        }
        if (!awaitsWrite()) {
            answer.complete(Outcome.done(BatchCall.Spilled.NOTHING));
        }
        return null;
    }

    @Override
    public void durable() {
        answer.complete(Outcome.done(spilled));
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
