package io.dotkv.storage.shard;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.trace.Span;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The task of a sampled request. It records the time in the queue, of computing its batch, and of writing it. */
final class TracedTask implements Task {
    private final Task task;
    private final Span parent;
    private Span phase;

    private TracedTask(Task task, Span parent, int queued) {
        this.task = task;
        this.parent = parent;
        phase = parent.child("shard queue");
        phase.set("dotkv.queued", queued);
    }

    /** The task itself unless the current span is recorded. */
    static Task of(Task task, IntSupplier queued) {
        Span span = Span.current();
        return span.isRecording() ? new TracedTask(task, span, queued.getAsInt()) : task;
    }

    private void begin(String name) {
        phase.end();
        phase = parent.child(name);
    }

    @Override
    public List<PartitionId> partitions() {
        return task.partitions();
    }

    @Override
    public boolean mayOvertake() {
        return task.mayOvertake();
    }

    @Override
    public boolean isLong() {
        return task.isLong();
    }

    @Override
    public long sizeBytes() {
        return task.sizeBytes();
    }

    @Override
    public @Nullable Key announcedKey() {
        return task.announcedKey();
    }

    @Override
    public boolean leavesBatchOpen() {
        return task.leavesBatchOpen();
    }

    @Override
    public boolean awaitsWrite() {
        return task.awaitsWrite();
    }

    @Override
    public boolean needsSync() {
        return task.needsSync();
    }

    @Override
    public boolean followsClosingTasks() {
        return task.followsClosingTasks();
    }

    @Override
    public boolean isRecorded() {
        return task.isRecorded();
    }

    @Override
    public @Nullable Replica stage() {
        begin("shard compute");
        Replica changed = task.stage();
        if (changed == null && !task.awaitsWrite()) {
            phase.end();
        }
        return changed;
    }

    @Override
    public boolean tellsWhenStaged() {
        return true;
    }

    @Override
    public void staged() {
        task.staged();
        begin("shard commit");
    }

    @Override
    public void durable() {
        phase.end();
        task.durable();
    }

    @Override
    public void failed(String reason) {
        phase.fail(Refusal.Reason.ENGINE_FAILED.name());
        task.failed(reason);
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        phase.fail(reason.name());
        task.refused(reason, detail);
    }
}
