package io.dotkv.storage.program;

import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.Task;
import java.util.LinkedHashSet;
import java.util.function.Consumer;

/**
 * Restores the rows of a large program, one segment in each turn, from the last to the first. The segments stay on the
 * disk, so a crash in between is harmless. If a turn is refused or fails, the storage writes no more, and undoes the
 * program at its next start.
 */
final class SegmentUndo implements Task {
    private final StagedProgram program;
    private final JointRounds rounds;
    private final Runnable next;
    private int segment;
    private boolean hasSpilledRest;

    SegmentUndo(StagedProgram program, int segments, JointRounds rounds, Runnable next) {
        this.program = program;
        this.segment = segments;
        this.rounds = rounds;
        this.next = next;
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

    /** The first turn makes a last segment of the writes that are still in memory. */
    @Override
    public Replica stage() {
        Consumer<Replica> step = hasSpilledRest
                ? replica -> replica.rollback().restore(program, segment)
                : replica -> replica.rollbackLog().spill(program, segment);
        return StagedPrograms.endAtEach(program, step).getKey();
    }

    @Override
    public void durable() {
        segment -= hasSpilledRest ? 1 : 0;
        hasSpilledRest = true;
        if (segment < 0) {
            next.run();
        } else {
            rounds.insist(this, new LinkedHashSet<>(program.replicas().sequencedValues()));
        }
    }

    @Override
    public void failed(String reason) {}

    @Override
    public void refused(Refusal.Reason reason, String detail) {}
}
