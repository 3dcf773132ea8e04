package io.dotkv.redis.port;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Errors;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a backup's instant, which can be read several times. Calls block, and throw a {@link CommandException}
 * for a failure. One thread, which has to call {@link #keep} at least once a minute.
 */
final class PinnedRows implements AutoCloseable {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_MILLIS = 200;
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClientApi api;
    private final RequestContext context;
    private final Databases databases;
    private final String clusterId;
    private final BackupOperation.PinnedInstant instant;
    private long keptNanos = System.nanoTime();

    private record Batch(List<KeyedRow> rows, CompletableFuture<Boolean> isTaken) {}

    PinnedRows(ClientApi api, RequestContext context, Databases databases) {
        this.api = api;
        this.context = context;
        this.databases = databases;
        this.clusterId = call(new BackupOperation.DescribeSource(databases.deadlineNanos()))
                .clusterId();
        this.instant = call(new BackupOperation.BeginInstant(clusterId, databases.deadlineNanos()));
        CommandException.unless(
                instant.id() != 0,
                "ERR the keys cannot be read at one instant: " + instant.whyNone()
                        + ". Use `dotkv dump --format rdb`.");
    }

    private <R> R call(Operation<R> operation) {
        return Errors.orThrow(
                api.execute(context, operation).toCompletableFuture().join());
    }

    long wallMillis() {
        return instant.wallMillis();
    }

    /** Has the homes keep the rows, if that is due. A read finds out what they have lost. */
    void keep() {
        if (System.nanoTime() - keptNanos > KEEP_NANOS) {
            keptNanos = System.nanoTime();
            tell(false);
        }
    }

    private void tell(boolean releases) {
        List<NodeId> homes = instant.partitions().stream()
                .map(BackupOperation.Snapshot::node)
                .distinct()
                .toList();
        var _ = api.execute(
                context, new BackupOperation.KeepInstant(instant.id(), homes, releases, databases.deadlineNanos()));
    }

    /** @param tick is called often, also while no rows come */
    void read(Consumer<KeyedRow> taker, Runnable tick) throws InterruptedException {
        for (int partition = 0; partition < instant.partitions().size(); partition++) {
            Key last = null;
            long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
            while (true) {
                Attempt attempt = new Attempt(last, taker);
                if (!(attempt.read(partition, tick) instanceof Result.Failed<?> failed)) {
                    break;
                }
                // A home ends a read whose taker is slow, so the patience begins anew after progress.
                deadlineNanos = Objects.equals(attempt.last, last) ? deadlineNanos : System.nanoTime() + PATIENCE_NANOS;
                if (System.nanoTime() - deadlineNanos > 0 || isLost(partition)) {
                    throw new CommandException(Errors.of(failed));
                }
                last = attempt.last;
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private boolean isLost(int partition) {
        List<NodeId> home = List.of(instant.partitions().get(partition).node());
        return call(new BackupOperation.KeepInstant(instant.id(), home, false, databases.deadlineNanos()))
                == BackupOperation.InstantState.LOST;
    }

    /** One read of a partition, which skips the rows that earlier ones have passed on. */
    private final class Attempt {
        private final Consumer<KeyedRow> taker;
        private final BlockingQueue<Batch> batches = new LinkedBlockingQueue<>();
        private volatile boolean isOver;
        private @Nullable Key last;

        Attempt(@Nullable Key last, Consumer<KeyedRow> taker) {
            this.last = last;
            this.taker = taker;
        }

        Result<?> read(int partition, Runnable tick) throws InterruptedException {
            BackupOperation.Pinned pinned = new BackupOperation.Pinned(
                    instant.id(), instant.partitions().get(partition).node());
            CompletableFuture<Result<BackupOperation.Snapshot>> result = api.execute(
                            context, new BackupOperation.ReadSnapshot(clusterId, partition, 0, pinned, this::offer))
                    .toCompletableFuture();
            var _ = result.whenComplete((_, _) -> offer(List.of()));
            try {
                while (!result.isDone() || !batches.isEmpty()) {
                    tick.run();
                    Batch batch = batches.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                    if (batch != null) {
                        take(batch);
                    }
                }
                return result.join();
            } finally {
                isOver = true;
                batches.forEach(batch -> batch.isTaken.complete(false));
            }
        }

        /** Any thread. */
        private CompletionStage<Boolean> offer(List<KeyedRow> rows) {
            Batch batch = new Batch(rows, new CompletableFuture<>());
            batches.add(batch);
            return isOver ? CompletableFuture.completedFuture(false) : batch.isTaken;
        }

        private void take(Batch batch) {
            try {
                for (KeyedRow row : batch.rows) {
                    if (last == null || row.key().compareTo(last) > 0) {
                        last = row.key();
                        taker.accept(row);
                    }
                }
                batch.isTaken.complete(true);
            } finally {
                batch.isTaken.complete(false);
            }
        }
    }

    @Override
    public void close() {
        tell(true);
    }
}
