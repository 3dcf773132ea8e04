package io.dotkv.cli.backup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.RateLimiter;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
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
import java.util.stream.IntStream;

/** The calls of a backup or a restore: patient, throttled, and for several partitions at once. Any thread. */
final class BackupTransfer implements AutoCloseable {
    private final Client client;
    private final Duration patience;
    private final RateLimiter bytes;
    private final BackupProgress progress;

    interface PartitionWork<T> {
        T of(int partition) throws CallFailed, IOException;
    }

    /** @param patience for how long after its first failure a call is retried */
    BackupTransfer(Client client, Duration patience, double bytesPerSecond, BackupProgress progress) {
        this.client = client;
        this.patience = patience;
        this.bytes = RateLimiter.create(bytesPerSecond);
        this.progress = progress;
    }

    /** For other calls to the same endpoints. */
    Client client() {
        return client;
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws CallFailed, IOException {
        return retry((endpoint, _) -> client.readAt(endpoint, method, request));
    }

    /** Tells the cluster of a complete backup. Nodes that know no such call have no metric of it either. */
    void record(BackupStore.Backup backup) throws CallFailed {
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

    <T> T retry(Attempts.Attempt<T, IOException> attempt) throws CallFailed, IOException {
        return client.transfer(patience, attempt, progress::retrying);
    }

    /** Counts a message, and waits as long as the rate requires. */
    void transferred(int rows, int sizeBytes) {
        progress.rows(rows);
        bytes.acquire(Math.max(1, sizeBytes));
    }

    /** The results of all partitions, in order. The first failure ends the work on the others. */
    <T> List<T> forEach(int partitions, int atOnce, PartitionWork<T> work) throws CallFailed, IOException {
        ExecutorService threads = Executors.newFixedThreadPool(atOnce);
        try {
            CompletionService<T> ended = new ExecutorCompletionService<>(threads);
            progress.partitions(0, partitions);
            List<Future<T>> results = IntStream.range(0, partitions)
                    .mapToObj(partition -> ended.submit(() -> work.of(partition)))
                    .toList();
            for (int done = 1; done <= partitions; done++) {
                ended.take().get();
                progress.partitions(done, partitions);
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
