package io.dotkv.client.admin.backup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.RateLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.Message;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.RetryPolicy;
import io.dotkv.client.internal.ServerStream;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.DescribeSourceRequest;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.backup.v1.SnapshotEnd;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * The calls of one backup or restore: patient, throttled, and for several partitions at once. All use the node that has
 * worked last. Any thread; calls block.
 */
final class BackupTransfer {
    private final Caller caller;
    private final Duration patience;
    private final RateLimiter bytes;
    private final BackupListener listener;

    interface PartitionWork<T> {
        T of(int partition) throws IOException;
    }

    interface RowTaker {
        /** Returns whether further rows are wanted. */
        boolean take(BackupRow row) throws IOException;
    }

    /** @param patience for how long after its first failure a call is retried */
    BackupTransfer(Caller caller, Duration patience, long bytesPerSecond, BackupListener listener) {
        this.caller = caller.withRetry(Retry.EACH_NODE_ONCE);
        this.patience = patience;
        this.bytes = RateLimiter.create((double) bytesPerSecond);
        this.listener = listener;
    }

    Caller caller() {
        return caller;
    }

    BackupListener listener() {
        return listener;
    }

    /** Urgent, since a transfer bounds its calls itself and must not fail when the client is full of others. */
    <Q extends Message, R> R call(MethodDescriptor<Q, R> method, Q request) {
        Call<Q, R> call = Call.read(method, request).urgent();
        return Blocking.await(caller.run(RetryPolicy.TRANSFER, patience, call, attempt -> {
            attempt.lastFailure().ifPresent(failure -> caller.executor().execute(() -> retrying(failure)));
            return attempt.send(call);
        }));
    }

    DescribeSourceResponse describe() {
        return call(BackupServiceGrpc.getDescribeSourceMethod(), DescribeSourceRequest.getDefaultInstance());
    }

    /** For attempts that read a stream. */
    <T> T retry(Attempts.Attempt<T, IOException> attempt) throws IOException {
        try {
            return caller.attempts(RetryPolicy.TRANSFER, patience).run(attempt, this::retrying);
        } catch (CallFailed failure) {
            throw failure.toException("");
        }
    }

    private void retrying(CallFailed failure) {
        listener.retrying(failure.toException(""));
    }

    /** Passes on the rows of a snapshot, and returns its end; nothing if the taker has wanted no more. */
    Optional<SnapshotEnd> read(Endpoint endpoint, ReadSnapshotRequest request, RowTaker taker)
            throws CallFailed, IOException {
        try (ServerStream<ReadSnapshotResponse> stream =
                ServerStream.open(caller, endpoint, BackupServiceGrpc.getReadSnapshotMethod(), request)) {
            while (true) {
                ReadSnapshotResponse message = next(stream);
                transferred(message.getRowsCount(), message.getSerializedSize());
                for (BackupRow row : message.getRowsList()) {
                    if (!taker.take(row)) {
                        return Optional.empty();
                    }
                }
                if (message.getEnd().hasTime()) {
                    return Optional.of(message.getEnd());
                }
            }
        }
    }

    private <R> R next(ServerStream<R> stream) throws CallFailed {
        try {
            return Blocking.await(stream.next(caller.timeout()));
        } catch (CompletionException checked) {
            Throwables.throwIfInstanceOf(Stages.causeOf(checked), CallFailed.class);
            throw checked;
        }
    }

    /** Counts a message, and waits as long as the rate requires. */
    void transferred(int rows, int sizeBytes) {
        listener.rows(rows);
        bytes.acquire(Math.max(1, sizeBytes));
    }

    /** The results of all partitions, in order. The first failure ends the work on the others. */
    <T> List<T> forEach(int partitions, int atOnce, PartitionWork<T> work) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(atOnce);
        try {
            CompletionService<T> ended = new ExecutorCompletionService<>(threads);
            listener.partitions(0, partitions);
            List<Future<T>> results = IntStream.range(0, partitions)
                    .mapToObj(partition -> ended.submit(() -> work.of(partition)))
                    .toList();
            for (int done = 1; done <= partitions; done++) {
                ended.take().get();
                listener.partitions(done, partitions);
            }
            return results.stream().map(Futures::getUnchecked).toList();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
            Uninterruptibles.awaitTerminationUninterruptibly(threads);
        }
    }
}
