package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets another processor share the reads of a pipeline that is queued at a shard, while rows often miss the cache of
 * the engine. The shard begins at the first command and another thread at the last, and that thread stops before they
 * meet. So the pipeline is not held back, and hardly a row is read twice. A preload is only a hint, and changes no
 * answer.
 *
 * <p>Any thread; never waits for the disk.
 */
public final class PipelinePreloads {
    /** A shorter pipeline is not worth waking a thread. */
    private static final int FEWEST_COMMANDS = 4;

    /** For the keys that wait for a thread. */
    private static final long LIMIT_BYTES = 1 << 20;

    private static final int BYTES_PER_KEY = 64;

    private final Engine engine;
    private final Executor threads;
    private final AtomicLong waitingBytes = new AtomicLong();

    public PipelinePreloads(Engine engine, Executor threads) {
        this.engine = engine;
        this.threads = threads;
    }

    /** @param reached the index of the request that the shard has begun last */
    void begin(StorageState state, List<? extends KeyRequest> requests, AtomicInteger reached) {
        if (requests.size() < FEWEST_COMMANDS
                || !(requests.getLast() instanceof Command)
                || waitingBytes.get() >= LIMIT_BYTES
                || !engine.grantsPreloads(requests.size())) {
            return;
        }
        List<Key> keys = requests.stream().map(KeyRequest::key).toList();
        long bytes = keys.stream()
                .mapToLong(key -> (long) BYTES_PER_KEY + key.bytes().length())
                .sum();
        waitingBytes.addAndGet(bytes);
        try {
            threads.execute(() -> {
                waitingBytes.addAndGet(-bytes);
                preload(state, keys, reached);
            });
        } catch (RejectedExecutionException e) {
            waitingBytes.addAndGet(-bytes);
        }
    }

    /** Leaves the next row to the shard, which would ask for it before it is in the cache. A slow disk has fetches. */
    private void preload(StorageState state, List<Key> keys, AtomicInteger reached) {
        try {
            for (int at = keys.size() - 1; at > reached.get() + 1 && !engine.readsSlowly(); at--) {
                Key key = keys.get(at);
                engine.preload(new EngineKeys(state.partitionOf(key)).row(key));
            }
        } catch (EngineException e) {
            // The shard meets it too, and reports it.
        }
    }
}
