package io.dotkv.replication.batch;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.wire.SerialTask;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operations of one batch, with limits on the number and the request bytes in flight. Operations end on any
 * thread and leave their result in a queue. A serial task owns all other state.
 */
final class BatchRun<R, T> {

    private static final Logger LOG = LoggerFactory.getLogger(BatchRun.class);
    private static final long BYTES_IN_FLIGHT = 2 << 20;
    private static final long DOT_BYTES = 48;
    private static final Failure NO_ROOM = new Failure(
            Failure.Reason.OVERLOADED,
            "The batch was refused and nothing was done: this node holds too many bytes of batches. Retry later.");

    private final List<Operation<R>> parts;
    private final Function<Operation<R>, CompletionStage<Result<R>>> execute;
    private final BatchResults<R, T> results;
    private final ByteBudget.Share room;
    private final CompletableFuture<Result<T>> call = new CompletableFuture<>();
    private final SerialTask task = new SerialTask(Runnable::run, this::work);
    private final Queue<Ending<R>> ended = new ConcurrentLinkedQueue<>();
    private final Map<Integer, CompletionStage<?>> running = new TreeMap<>();

    private int next;
    private long bytesInFlight;

    private record Ending<V>(int index, Result<V> result) {}

    BatchRun(
            List<Operation<R>> parts,
            Function<Operation<R>, CompletionStage<Result<R>>> execute,
            BatchResults<R, T> results,
            ByteBudget.Share room) {
        this.parts = parts;
        this.execute = execute;
        this.results = results;
        this.room = room;
    }

    CompletionStage<Result<T>> start() {
        // The requests stay in memory until the last one has ended, each with a result of at least 256 bytes.
        if (!room.grow(parts.stream().mapToLong(part -> 256 + bytesOf(part)).sum())) {
            return Result.refused(NO_ROOM);
        }
        var _ = call.whenComplete((done, cancelled) -> task.wake());
        task.wake();
        return call;
    }

    /** What a client can make large in a request. */
    private static long bytesOf(Operation<?> part) {
        return switch (part) {
            case Operation.Write write ->
                write.key().bytes().length()
                        + write.mutation().sizeBytes()
                        + bytesOf(write.mutation().context());
            case Operation.Read read ->
                read.key().bytes().length()
                        + bytesOf(read.session())
                        + DOT_BYTES * read.portion().dots().size();
            default ->
                part.access().stream()
                        .flatMap(access -> access.key().stream())
                        .mapToLong(Bytes::length)
                        .sum();
        };
    }

    private static long bytesOf(Optional<ContextToken> context) {
        return context.map(token -> token.text().length()).orElse(0);
    }

    private void work() {
        if (call.isDone()) {
            running.values().forEach(stage -> stage.toCompletableFuture().cancel(false));
            running.clear();
            room.release();
            return;
        }
        try {
            advance();
        } catch (RuntimeException defect) {
            call.completeExceptionally(defect);
        }
    }

    private void advance() {
        collect();
        while (mayBegin()) {
            begin(next++);
            collect();
        }
        if (running.isEmpty()) {
            call.complete(new Result.Done<>(results.answer()));
        }
    }

    private boolean mayBegin() {
        return next < parts.size()
                && running.size() < results.inFlight()
                && bytesInFlight < BYTES_IN_FLIGHT
                && !results.isFull()
                && !call.isDone();
    }

    private void begin(int index) {
        bytesInFlight += bytesOf(parts.get(index));
        CompletionStage<Result<R>> stage = execute.apply(parts.get(index));
        var _ = running.put(index, stage);
        var _ = stage.whenComplete((result, error) -> {
            if (error instanceof CancellationException) {
                return;
            } else if (error != null) {
                LOG.error("An operation of a batch failed with an internal error.", error);
            }
            ended.add(new Ending<>(index, error == null ? result : new Result.Unknown<>(Failure.INTERNAL)));
            task.wake();
        });
    }

    private void collect() {
        for (Ending<R> ending = ended.poll(); ending != null; ending = ended.poll()) {
            bytesInFlight -= bytesOf(parts.get(ending.index()));
            var _ = running.remove(ending.index());
            results.ended(ending.index(), ending.result())
                    .ifPresent(failure -> call.complete(new Result.NotApplied<>(failure)));
        }
    }
}
