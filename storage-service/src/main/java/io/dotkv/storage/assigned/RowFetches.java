package io.dotkv.storage.assigned;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings rows into the caches on many threads, so that a shard does not read a slow disk for one row after the other.
 * A fetch is only a hint. The shard reads each row itself, so a fetch that fails or is outdated changes no answer.
 *
 * <p>A task is queued after all earlier tasks of its holder, and after those that write one of its keys. Releases of
 * latches and commits do not pass here.
 *
 * <p>Any thread; never waits for the disk.
 */
public final class RowFetches {
    private static final Logger LOG = LoggerFactory.getLogger(RowFetches.class);

    /** The rows of one task are divided among so many threads at most. */
    private static final int MOST_PARTS = 16;

    /** What the wait of a task takes beside the task. */
    private static final int WAIT_BYTES = 1 << 10;

    /** For the rows that wait to be read ahead. They then leave most of the threads' queue to the tasks. */
    private static final int AHEAD_BYTES = 1 << 20;

    private final Engine engine;
    private final Executor threads;
    private final long limitBytes;

    /** The last waiting task of each written {@link Key} and of each holder. Guarded by this. */
    private final Map<Object, WaitingTask> last = new HashMap<>();

    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong aheadBytes = new AtomicLong();
    private volatile boolean isStopped;

    /**
     * What a task uses.
     *
     * @param keys whose rows it reads
     * @param written those of them that it may change
     * @param holder its program; 0 for none
     */
    public record RowNeeds(List<Key> keys, List<Key> written, long holder) {
        private List<Object> withHolder(List<Key> some) {
            List<Object> all = new ArrayList<>(some);
            if (holder != 0) {
                all.add(holder);
            }
            return all;
        }
    }

    /** @param limitBytes for all tasks that wait */
    public RowFetches(Engine engine, Executor threads, long limitBytes) {
        this.engine = engine;
        this.threads = threads;
        this.limitBytes = limitBytes;
    }

    /** Whether tasks have to pass {@link #submit}. A quick read costs less than a switch of threads. */
    public boolean areInUse() {
        return engine.readsSlowly() || waitingBytes.get() > 0;
    }

    /** Runs the submission of a task when its rows are fetched. Refuses the task if too much waits. */
    public void submit(Task task, RowNeeds needs, Function<Key, PartitionId> partitionOf, Runnable submission) {
        List<byte[]> rows = coldRows(needs.keys, partitionOf);
        CompletableFuture<Boolean> fetched = new CompletableFuture<>();
        Runnable next;
        synchronized (this) {
            List<CompletableFuture<?>> awaited = earlierThan(needs);
            if (rows.isEmpty() && awaited.isEmpty()) {
                next = submission;
            } else if (waitingBytes.get() >= limitBytes) {
                next = () -> task.refused(Refusal.Reason.OVERLOADED, "too many requests wait for the disk");
            } else {
                awaited.add(fetched);
                new WaitingTask(needs, task.sizeBytes() + WAIT_BYTES, awaited, submission).enter();
                next = () -> fetch(rows, () -> fetched.complete(true));
            }
        }
        next.run();
    }

    /** Begins to fetch the rows of work that is not held back. Its shard then waits for one read in place of each. */
    public void readAhead(List<Key> keys, Function<Key, PartitionId> partitionOf) {
        if (aheadBytes.get() < AHEAD_BYTES) {
            List<byte[]> rows = coldRows(keys, partitionOf);
            long bytes = rows.stream().mapToLong(row -> row.length + WAIT_BYTES).sum();
            aheadBytes.addAndGet(bytes);
            fetch(rows, () -> aheadBytes.addAndGet(-bytes));
        }
    }

    /** No further row is read, so the waiting tasks soon reach their shards. */
    public void stop() {
        isStopped = true;
    }

    private List<CompletableFuture<?>> earlierThan(RowNeeds needs) {
        List<CompletableFuture<?>> earlier = new ArrayList<>();
        for (Object used : needs.withHolder(needs.keys)) {
            WaitingTask waiting = last.get(used);
            if (waiting != null) {
                earlier.add(waiting.submitted);
            }
        }
        return earlier;
    }

    private List<byte[]> coldRows(List<Key> keys, Function<Key, PartitionId> partitionOf) {
        if (!engine.readsSlowly()) {
            return List.of();
        }
        try {
            return keys.stream()
                    .distinct()
                    .map(key -> new EngineKeys(partitionOf.apply(key)).row(key))
                    .filter(row -> !engine.isCached(row))
                    .toList();
        } catch (EngineException e) {
            // The shard meets it too, and reports it.
            return List.of();
        }
    }

    private void fetch(List<byte[]> rows, Runnable onEnd) {
        if (rows.isEmpty()) {
            onEnd.run();
            return;
        }
        int parts = Math.min(rows.size(), MOST_PARTS);
        Queue<byte[]> unread = new ConcurrentLinkedQueue<>(rows);
        AtomicInteger running = new AtomicInteger(parts);
        Runnable onEndOfPart = () -> {
            if (running.decrementAndGet() == 0) {
                onEnd.run();
            }
        };
        for (int part = 0; part < parts; part++) {
            try {
                threads.execute(() -> read(unread, onEndOfPart));
            } catch (RejectedExecutionException e) {
                onEndOfPart.run();
            }
        }
    }

    private void read(Queue<byte[]> unread, Runnable onEnd) {
        try {
            for (byte[] row = unread.poll(); row != null && !isStopped; row = unread.poll()) {
                var _ = engine.get(row);
            }
        } catch (EngineException e) {
            // The shard meets it too, and reports it.
        } finally {
            onEnd.run();
        }
    }

    private final class WaitingTask {
        private final List<Object> ordered;
        private final long sizeBytes;

        /** A dependent stage, so that a long chain of tasks is submitted without recursion. */
        private final CompletableFuture<?> submitted;

        /** @param awaited of which one completes only after {@link #enter} */
        WaitingTask(RowNeeds needs, long sizeBytes, List<CompletableFuture<?>> awaited, Runnable submission) {
            this.ordered = needs.withHolder(needs.written);
            this.sizeBytes = sizeBytes;
            this.submitted = CompletableFuture.allOf(awaited.toArray(new CompletableFuture<?>[0]))
                    .thenRun(submission)
                    .exceptionally(defect -> {
                        LOG.error("unexpected error in the storage", defect);
                        return null;
                    })
                    .thenRun(this::leave);
        }

        void enter() {
            waitingBytes.addAndGet(sizeBytes);
            ordered.forEach(each -> last.put(each, this));
        }

        private void leave() {
            synchronized (RowFetches.this) {
                ordered.forEach(each -> last.remove(each, this));
                waitingBytes.addAndGet(-sizeBytes);
            }
        }
    }
}
