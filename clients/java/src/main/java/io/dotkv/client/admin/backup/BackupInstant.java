package io.dotkv.client.admin.backup;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Call;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginInstantRequest;
import io.dotkv.proto.backup.v1.BeginInstantResponse;
import io.dotkv.proto.backup.v1.KeepInstantRequest;
import io.dotkv.proto.backup.v1.KeepInstantResponse;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.SnapshotEnd;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The instant that a backup reads, or the lack of one. A thread has the homes keep its rows until their partitions are
 * {@linkplain #finished finished}. Any thread; calls block.
 */
final class BackupInstant implements AutoCloseable {
    private static final long KEEP_SECONDS = 10;

    /** A home that does not answer for so long is taken for lost, since the next home can have a new instant. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BackupTransfer calls;
    private final String clusterId;
    private final BeginInstantResponse begun;
    private final Set<Integer> finished = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService keeper =
            Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                    .setNameFormat("dotkv-backup-instant")
                    .setDaemon(true)
                    .build());

    /** A home has the rows of the instant no more. */
    static final class LostException extends RuntimeException {
        private LostException(String why) {
            super(why);
        }

        NotAppliedException toFailure() {
            return new NotAppliedException(
                    "The backup has lost its instant: " + getMessage() + ".",
                    ErrorCode.UNAVAILABLE,
                    "TOO_FEW_REPLICAS",
                    null);
        }
    }

    private BackupInstant(BackupTransfer calls, String clusterId, BeginInstantResponse begun) {
        this.calls = calls;
        this.clusterId = clusterId;
        this.begun = begun;
        if (exists()) {
            var unused = keeper.scheduleWithFixedDelay(this::keepQuietly, KEEP_SECONDS, KEEP_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Tells the listener if an instant is wanted, and the cluster can have none. */
    static BackupInstant begin(BackupTransfer calls, String clusterId, boolean isWanted) {
        return begin(calls, calls, clusterId, isWanted);
    }

    /** @param asker begins the instant, and can have another patience than the reads */
    static BackupInstant begin(BackupTransfer asker, BackupTransfer calls, String clusterId, boolean isWanted) {
        BeginInstantResponse begun = isWanted ? ask(asker, clusterId) : BeginInstantResponse.getDefaultInstance();
        if (isWanted && begun.getInstant() == 0) {
            calls.listener().withoutInstant(begun.getWhyNone());
        }
        return new BackupInstant(calls, clusterId, begun);
    }

    private static BeginInstantResponse ask(BackupTransfer calls, String clusterId) {
        try {
            return calls.call(
                    BackupServiceGrpc.getBeginInstantMethod(),
                    BeginInstantRequest.newBuilder().setClusterId(clusterId).build());
        } catch (DotKvException failure) {
            if (failure.code() != ErrorCode.UNIMPLEMENTED) {
                throw failure;
            }
            return BeginInstantResponse.newBuilder()
                    .setWhyNone("not all nodes are upgraded")
                    .build();
        }
    }

    boolean exists() {
        return begun.getInstant() != 0;
    }

    Instant time() {
        return Instant.ofEpochSecond(
                begun.getTime().getSeconds(), begun.getTime().getNanos());
    }

    void noteIn(BackupManifest.Builder manifest) {
        if (exists()) {
            manifest.setInstant(begun.getTime());
        }
    }

    ReadSnapshotRequest.Builder requestFor(int partition) {
        ReadSnapshotRequest.Builder request = ReadSnapshotRequest.newBuilder()
                .setClusterId(clusterId)
                .setPartition(partition)
                .setMaxFormat(BackupStore.LATEST_FORMAT);
        return exists()
                ? request.setInstant(begun.getInstant())
                        .setNode(begun.getPartitions(partition).getNode())
                : request;
    }

    /** Whether a copy of a partition can be part of the backup. With the events of the instant, it has its rows. */
    boolean admits(int partition, SnapshotEnd copy) {
        return !exists()
                || copy.getClock().equals(begun.getPartitions(partition).getClock());
    }

    /** Notes that a partition is copied, and returns what the manifest says of that copy. */
    SnapshotEnd finished(int partition, SnapshotEnd copy) {
        finished.add(partition);
        return exists()
                ? begun.getPartitions(partition).toBuilder()
                        .setFormat(copy.getFormat())
                        .setHasLargeCollections(copy.getHasLargeCollections())
                        .build()
                : copy;
    }

    /** Passes on each row of a partition once, and {@linkplain #finished finishes} it. */
    SnapshotEnd readOnce(int partition, BackupTransfer.RowTaker taker) throws IOException {
        AtomicReference<ByteString> lastKey = new AtomicReference<>(ByteString.EMPTY);
        while (true) {
            ByteString before = lastKey.get();
            try {
                return finished(partition, readAfter(lastKey, partition, taker));
            } catch (DotKvException failure) {
                // A home ends a read whose taker is slow, so the patience begins anew after progress.
                if (!exists()
                        || lastKey.get().equals(before)
                        || Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
            }
        }
    }

    private SnapshotEnd readAfter(AtomicReference<ByteString> lastKey, int partition, BackupTransfer.RowTaker taker)
            throws IOException {
        return retry(partition, (endpoint, failures) -> {
            // Only an instant gives the same rows again.
            if (!exists() && !lastKey.get().isEmpty()) {
                throw new IOException("the read of partition " + partition + " has failed after its first rows");
            }
            return calls.read(
                            endpoint, requestFor(partition).setAttempt(failures).build(), row -> {
                                if (BackupCursor.ORDER.compare(row.getKey(), lastKey.get()) <= 0) {
                                    return true;
                                }
                                lastKey.set(row.getKey());
                                return taker.take(row);
                            })
                    .orElseThrow();
        });
    }

    /**
     * Makes attempts to read a partition.
     *
     * @throws LostException if further ones are in vain
     */
    <T> T retry(int partition, Attempts.Attempt<T, IOException> attempt) throws IOException {
        AtomicReference<@Nullable Long> silentSinceNanos = new AtomicReference<>();
        return calls.retry((endpoint, failures) -> {
            if (failures > 0 && exists()) {
                String home = begun.getPartitions(partition).getNode();
                KeepInstantResponse state = calls.call(
                        BackupServiceGrpc.getKeepInstantMethod(),
                        keep(List.of(home)).build());
                long nowNanos = System.nanoTime();
                Long since = silentSinceNanos.updateAndGet(
                        before -> state.getKept() ? null : Objects.requireNonNullElse(before, nowNanos));
                if (state.getLost()) {
                    throw new LostException("node " + home + " has restarted, or has needed the space of the old rows");
                } else if (since != null && nowNanos - since > SILENT_NANOS) {
                    throw new LostException("node " + home + " does not answer");
                }
            }
            return attempt.at(endpoint, failures);
        });
    }

    private KeepInstantRequest.Builder keep(List<String> homes) {
        return KeepInstantRequest.newBuilder().setInstant(begun.getInstant()).addAllNodes(homes);
    }

    private List<String> homesOf(IntPredicate isMeant) {
        return IntStream.range(0, begun.getPartitionsCount())
                .filter(isMeant)
                .mapToObj(partition -> begun.getPartitions(partition).getNode())
                .distinct()
                .toList();
    }

    private void keepQuietly() {
        tell(keep(homesOf(partition -> !finished.contains(partition))));
    }

    /** A failure needs no answer: a read finds out what is lost, and rows that nobody keeps are released. */
    private void tell(KeepInstantRequest.Builder request) {
        var unused = Blocking.await(calls.caller()
                .withRetry(Retry.EACH_NODE_ONCE)
                .call(Call.read(BackupServiceGrpc.getKeepInstantMethod(), request.build())
                        .urgent())
                .handle((answer, failure) -> true));
    }

    @Override
    public void close() {
        keeper.shutdownNow();
        if (exists() && !Thread.currentThread().isInterrupted()) {
            tell(keep(homesOf(partition -> true)).setRelease(true));
        }
    }
}
