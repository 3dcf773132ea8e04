package io.dotkv.storage.program;

import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Task;
import org.jspecify.annotations.Nullable;

/** Runs an action when the tasks that were queued before it have had their turn, or when the shard refuses it. */
record MarkerTask(Runnable action) implements Task {

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public @Nullable Replica stage() {
        action.run();
        return null;
    }

    @Override
    public void durable() {}

    @Override
    public void failed(String reason) {}

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        action.run();
    }
}
