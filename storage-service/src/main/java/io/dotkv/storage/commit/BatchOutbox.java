package io.dotkv.storage.commit;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeEpoch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The work that a storage has for its own node, which waits for it in a {@link BatchCall.Take}. Any thread. */
final class BatchOutbox {
    private static final long REMOTE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long DESERTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** An answer takes no further batch beyond this size. */
    private static final long ANSWER_BYTES = 4 << 20;

    private final Clock clock;
    private final Scheduler timer;
    private final ArrayDeque<CommandBatch> sealed = new ArrayDeque<>();
    private List<BatchId> stored = new ArrayList<>();
    private SortedMap<PartitionId, HomeEpoch> toOpen = new TreeMap<>();
    private long fence;
    private @Nullable CompletableFuture<BatchCall.Work> taker;
    private boolean isRemote;
    private long answeredNanos;

    BatchOutbox(Clock clock, Scheduler timer) {
        this.clock = clock;
        this.timer = timer;
    }

    CompletableFuture<BatchCall.Work> take(BatchCall.Take call) {
        CompletableFuture<BatchCall.Work> next = new CompletableFuture<>();
        dismiss();
        synchronized (this) {
            taker = next;
            isRemote = call.isRemote();
        }
        deliver(false);
        if (call.isRemote() && !next.isDone()) {
            var _ = next.thenRun(timer.schedule(() -> deliver(true), REMOTE_WAIT_NANOS)::cancel);
        }
        return next;
    }

    /** Ends a waiting call without giving it any work. */
    private void dismiss() {
        CompletableFuture<BatchCall.Work> former;
        synchronized (this) {
            former = taker;
            taker = null;
        }
        if (former != null) {
            former.complete(new BatchCall.Work(List.of(), List.of(), 0, ImmutableSortedMap.of()));
        }
    }

    /** Whether the node is another process, and has stopped taking work. */
    synchronized boolean isDeserted() {
        return isRemote && taker == null && clock.monotonicNanos() - answeredNanos > DESERTED_NANOS;
    }

    void sealed(CommandBatch batch) {
        synchronized (this) {
            sealed.add(batch);
        }
        deliver(false);
    }

    void stored(BatchId id, long itsFence) {
        synchronized (this) {
            stored.add(id);
            fence = Math.max(fence, itsFence);
        }
        deliver(false);
    }

    void open(Map<PartitionId, HomeEpoch> epochs) {
        synchronized (this) {
            toOpen.putAll(epochs);
        }
        deliver(false);
    }

    private void deliver(boolean evenNothing) {
        CompletableFuture<BatchCall.Work> waiting;
        BatchCall.Work work;
        synchronized (this) {
            waiting = taker;
            if (waiting == null || (!evenNothing && sealed.isEmpty() && stored.isEmpty() && toOpen.isEmpty())) {
                return;
            }
            taker = null;
            answeredNanos = isRemote ? clock.monotonicNanos() : 0;
            work = takeWork();
        }
        waiting.complete(work);
    }

    private BatchCall.Work takeWork() {
        List<CommandBatch> some = new ArrayList<>(1);
        for (long bytes = 0;
                bytes < ANSWER_BYTES && !sealed.isEmpty();
                bytes += some.getLast().encode().length()) {
            some.add(sealed.remove());
        }
        if (!sealed.isEmpty()) {
            return new BatchCall.Work(some, List.of(), 0, ImmutableSortedMap.of());
        }
        BatchCall.Work work = new BatchCall.Work(some, stored, fence, toOpen);
        stored = new ArrayList<>(1);
        toOpen = new TreeMap<>();
        fence = 0;
        return work;
    }
}
