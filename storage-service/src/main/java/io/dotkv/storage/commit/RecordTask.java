package io.dotkv.storage.commit;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Task;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A task that changes what a storage has of batches or terms, and answers when the engine is synced. */
final class RecordTask<T> implements Task {
    private final StorageState state;
    private final HeldBatches held;
    private final Supplier<Outcome<T>> body;
    private final CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
    private @Nullable Outcome<T> result;
    private List<PartitionId> partitions = List.of();
    private @Nullable BatchId stored;
    private long sizeBytes;
    private long written;

    /** @param body runs under the lock of {@code held}, so that no pull begins between its checks and its changes */
    RecordTask(StorageState state, HeldBatches held, Supplier<Outcome<T>> body) {
        this.state = state;
        this.held = held;
        this.body = body;
    }

    RecordTask<T> holding(CommandBatch batch) {
        partitions = batch.header().partitions().asList();
        sizeBytes = batch.weightBytes();
        stored = batch.id();
        return this;
    }

    CompletableFuture<Outcome<T>> answer() {
        return answer;
    }

    @Override
    public List<PartitionId> partitions() {
        return partitions;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    /** A batch is sealed in the term in which it has run, before a task can promise the next. */
    @Override
    public boolean followsClosingTasks() {
        return stored == null;
    }

    @Override
    public @Nullable Replica stage() {
        synchronized (held) {
            written = held.written();
            result = body.get();
        }
        if (awaitsWrite()) {
            state.shardOf(partitions.isEmpty() ? new PartitionId(0) : partitions.getFirst())
                    .alsoSync();
        } else {
            answer.complete(result);
        }
        return null;
    }

    @Override
    public boolean awaitsWrite() {
        return result instanceof Outcome.Done;
    }

    @Override
    public void durable() {
        held.synced(written);
        if (stored != null) {
            held.stored(stored);
        }
        answer.complete(Objects.requireNonNull(result));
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
