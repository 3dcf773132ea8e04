package io.dotkv.cli.backup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.RateLimiter;
import io.dotkv.client.CallFailed;
import io.dotkv.client.Client;
import io.dotkv.client.Endpoint;
import io.dotkv.client.RetryDecision;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.RecordBackupRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * The calls of a backup or a restore: retried at all endpoints in turn, throttled, and for several partitions at once.
 * Any thread.
 */
public final class BackupClient implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Client client;
    private final Duration patience;
    private final RateLimiter bytes;
    private final Watcher watcher;
    private final AtomicInteger current = new AtomicInteger();

    /** Is told of the progress, on any thread. */
    public interface Watcher {
        /** So many more rows were transferred. */
        void rows(long more);

        /** So many partitions are done. */
        void partitions(int done, int total);

        /** A call has failed and is retried. */
        void retrying(CallFailed failure);
    }

    interface Attempt<T> {
        T at(Client client, Endpoint endpoint, int failures) throws CallFailed, IOException;
    }

    interface PartitionWork<T> {
        T of(int partition) throws CallFailed, IOException;
    }

    /** @param patience for how long after its first failure a call is retried */
    public BackupClient(Client client, Duration patience, double bytesPerSecond, Watcher watcher) {
        this.client = client;
        this.patience = patience;
        this.bytes = RateLimiter.create(bytesPerSecond);
        this.watcher = watcher;
    }

    /** For other calls to the same endpoints. */
    public Client client() {
        return client;
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws CallFailed, IOException {
        return retry((calls, endpoint, failures) -> calls.readAt(endpoint, method, request));
    }

    /** Tells the cluster of a complete backup. Nodes that know no such call have no metric of it either. */
    public void record(BackupStore.Backup backup) throws CallFailed {
        try {
            client.repeat(
                    BackupServiceGrpc.getRecordBackupMethod(),
                    RecordBackupRequest.newBuilder()
                            .setClusterId(backup.manifest().getSource().getClusterId())
                            .setStarted(backup.manifest().getStarted())
                            .build());
        } catch (CallFailed failure) {
            if (failure.code() != Status.Code.UNIMPLEMENTED) {
                throw failure;
            }
        }
    }

    <T> T retry(Attempt<T> attempt) throws CallFailed, IOException {
        int endpoints = client.endpoints().size();
        long firstNanos = 0;
        for (int failures = 0; ; failures++) {
            int index = current.get();
            try {
                return attempt.at(client, client.endpoints().get(index), failures);
            } catch (CallFailed failure) {
                firstNanos = failures == 0 ? System.nanoTime() : firstNanos;
                boolean mayPass = failure.verdict() != RetryDecision.REFUSED
                        || failure.reason().equals("NO_CLUSTER")
                        || (failure.code() == Status.Code.UNIMPLEMENTED && failures + 1 < endpoints);
                if (!mayPass
                        || System.nanoTime() - firstNanos >= patience.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
                watcher.retrying(failure);
                current.compareAndSet(index, (index + 1) % endpoints);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Counts a message, and waits as long as the rate requires. */
    void transferred(int rows, int sizeBytes) {
        watcher.rows(rows);
        bytes.acquire(Math.max(1, sizeBytes));
    }

    /** The results of all partitions, in order. The first failure ends the work on the others. */
    <T> List<T> forEach(int partitions, int atOnce, PartitionWork<T> work) throws CallFailed, IOException {
        ExecutorService threads = Executors.newFixedThreadPool(atOnce);
        try {
            CompletionService<T> ended = new ExecutorCompletionService<>(threads);
            watcher.partitions(0, partitions);
            List<Future<T>> results = IntStream.range(0, partitions)
                    .mapToObj(partition -> ended.submit(() -> work.of(partition)))
                    .toList();
            for (int done = 1; done <= partitions; done++) {
                ended.take().get();
                watcher.partitions(done, partitions);
            }
            return results.stream().map(Future::resultNow).toList();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            Throwables.throwIfInstanceOf(cause, CallFailed.class);
            Throwables.throwIfInstanceOf(cause, IOException.class);
            throw new IllegalStateException(cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
