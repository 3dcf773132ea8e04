package io.dotkv.storage.local;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.RowFetches;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.calls.CommandReaders;
import io.dotkv.storage.collection.calls.PipelinePreloads;
import io.dotkv.storage.ports.Workers;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The further reader threads that a storage uses while its disk is slow. They read only single rows, which take less
 * memory than the pages of scans and pulls, so there can be enough of them to fill the queue of a disk. While it
 * is fast, one thread for each shard preloads the rows of pipelines. Any thread.
 */
final class RowReaders {
    private static final int THREADS_PER_READER = 4;
    private static final int MOST_THREADS = 64;

    private final Engine engine;
    private final ReadWorkers threads;
    private final Workers.Pool preloading;
    private final RowFetches fetches;
    private final CommandReaders ofCommands;

    RowReaders(Engine engine, Workers workers, StorageSettings settings, ReadWorkers readers) {
        this.engine = engine;
        this.threads = new ReadWorkers(
                workers.readers(Math.min(THREADS_PER_READER * settings.threads().readers(), MOST_THREADS)));
        this.fetches = new RowFetches(engine, threads, settings.shards().queueBytes());
        this.preloading = workers.readers(settings.threads().shards());
        this.ofCommands = new CommandReaders(fetches, new PipelinePreloads(engine, preloading), readers::answer);
    }

    CommandReaders ofCommands() {
        return ofCommands;
    }

    RowFetches fetches() {
        return fetches;
    }

    int queued() {
        return threads.queued();
    }

    /** Queues a mutation at its shard. */
    void submit(MutateTask task, StorageState.Found found, Key key) {
        if (fetches.areInUse()) {
            fetches.submit(
                    task,
                    new RowFetches.RowNeeds(List.of(key), List.of(key), 0),
                    found.state()::partitionOf,
                    () -> found.shard().submitWrite(task));
        } else {
            found.shard().submitWrite(task);
        }
    }

    /**
     * Begins to read the rows into which a delta of another replica is joined. The delta is not held back, because
     * reads and promises rely on its place in the queue of the shard. A plain put usually reads nothing.
     */
    void readAhead(@Nullable StorageState state, Delta delta) {
        if (state != null && engine.readsSlowly() && !isPlainPut(delta)) {
            fetches.readAhead(
                    Stream.concat(Stream.of(delta), delta.parts().stream())
                            .map(Delta::key)
                            .toList(),
                    state::partitionOf);
        }
    }

    private static boolean isPlainPut(Delta delta) {
        return delta.parts().isEmpty()
                && delta.leaves().size() == 1
                && delta.leaves().getFirst().path().isEmpty();
    }

    /** Returns when the waiting tasks are at their shards. */
    void stop() {
        fetches.stop();
        var _ = threads.stop();
        var _ = preloading.stop();
    }
}
