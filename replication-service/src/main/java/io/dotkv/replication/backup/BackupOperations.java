package io.dotkv.replication.backup;

import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Carries out the operations of backups and restores. */
public final class BackupOperations {

    /** Snapshots count as pulls at the replicas, and must leave room for those of peers. */
    private static final int MAX_SNAPSHOTS = 4;

    private final Backups backups;
    private final Semaphore snapshots = new Semaphore(MAX_SNAPSHOTS);

    public BackupOperations(Backups backups) {
        this.backups = backups;
    }

    /** Any thread. */
    public CompletionStage<?> begin(BackupOperation<?> operation) {
        return switch (operation) {
            case BackupOperation.DescribeSource(long deadlineNanos) -> backups.describe(deadlineNanos);
            case BackupOperation.BeginInstant(String clusterId, long deadlineNanos) ->
                backups.beginInstant(clusterId, deadlineNanos);
            case BackupOperation.KeepInstant keep -> backups.keepInstant(keep);
            case BackupOperation.ReadSnapshot read -> snapshot(read);
            case BackupOperation.RecordBackup(String clusterId, long startedMillis, long deadlineNanos) ->
                backups.record(clusterId, startedMillis, deadlineNanos);
            case BackupOperation.BeginRestore(RestoreJob job, long deadlineNanos) -> backups.begin(job, deadlineNanos);
            case BackupOperation.RestoreRows next -> backups.restore(next);
        };
    }

    /** A snapshot that is cancelled keeps its place until the storage has given it up, too. */
    private CompletionStage<Result<BackupOperation.Snapshot>> snapshot(BackupOperation.ReadSnapshot read) {
        if (!snapshots.tryAcquire()) {
            return Result.refused(FailureMessages.overloaded("The backup", "too many snapshots"));
        }
        AtomicBoolean isWanted = new AtomicBoolean(true);
        Function<List<KeyedRow>, CompletionStage<?>> taker =
                rows -> (isWanted.get() ? read.taker().apply(rows) : CompletableFuture.completedFuture(false))
                        .thenAccept(BackupOperations::requireOpen);
        BackupOperation.Pinned pinned = read.pinned();
        CompletionStage<Result<BackupOperation.Snapshot>> result = (pinned == null
                        ? backups.snapshot(read.clusterId(), read.partition(), read.attempt(), taker)
                        : backups.snapshot(read.clusterId(), read.partition(), pinned, taker))
                .whenComplete((end, error) -> snapshots.release())
                .thenApply(Function.identity());
        var _ = result.whenComplete((end, cancelled) -> isWanted.set(false));
        return result;
    }

    private static void requireOpen(boolean isOpen) {
        if (!isOpen) {
            throw new CancellationException("the stream of the snapshot is over");
        }
    }
}
