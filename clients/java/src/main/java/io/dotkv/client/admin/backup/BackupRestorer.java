package io.dotkv.client.admin.backup;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.dotkv.client.admin.cluster.AsyncClusterAdmin;
import io.dotkv.client.admin.cluster.DatabaseInfo;
import io.dotkv.client.admin.cluster.RuleOutcome;
import io.dotkv.client.admin.security.AsyncSecurityAdmin;
import io.dotkv.client.admin.security.PolicyRestore;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.BeginRestoreResponse;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.proto.backup.v1.RestoreSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;

/** Sends the rows of a backup to a cluster, which decides what to write and records the progress. */
final class BackupRestorer {
    private static final int PARTITIONS_AT_ONCE = 4;

    /** Each partition holds a few copies of its current row. Their rows together stay below this, or one is alone. */
    private static final int ROW_BYTES_AT_ONCE = 32 << 20;

    private static final int BATCH_ROWS = 256;
    private static final int BATCH_BYTES = 1 << 20;

    /** What the rows of large collections begin with. Two bytes of length and their key follow. */
    private static final ByteString ELEMENTS = StrictRows.RESERVED.concat(ByteString.copyFromUtf8("e"));

    /** The rules of partitioning. Each keeps more keys together than the one before. */
    private static final List<String> RULES = List.of("key", "slot", "database");

    private final BackupTransfer calls;
    private final StoredBackup backup;
    private final RestoreOptions options;
    private final RestoreSpec spec;
    private final RestoreRowsResponse.Builder total = RestoreRowsResponse.newBuilder();

    private interface Rows {
        void sendTo(String clusterId) throws IOException;
    }

    private BackupRestorer(BackupTransfer calls, StoredBackup backup, RestoreOptions options) throws BackupException {
        this.calls = calls;
        this.backup = backup;
        this.options = options;
        this.spec = options.spec(backup.manifest());
        if (options.hasUsers()) {
            var unused = users(AsyncSecurityAdmin::planRestore);
        }
    }

    /** Checks all rows before it writes the first. */
    static RestoreResult restore(BackupTransfer calls, BackupChain chain, RestoreOptions options) throws IOException {
        BackupRestorer restorer = new BackupRestorer(calls, chain.stored(), options);
        int partitions = chain.manifest().getSource().getPartitions();
        int largestRowBytes = 0;
        for (int partition = 0; partition < partitions; partition++) {
            largestRowBytes = Math.max(
                    largestRowBytes,
                    chain.verify(partition, options.verifier(), restorer::isSelected)
                            .largestRowBytes());
        }
        int atOnce = partitionsAtOnce(largestRowBytes);
        return restorer.restore(clusterId ->
                calls.forEach(partitions, atOnce, partition -> restorer.sendFiles(chain, clusterId, partition)));
    }

    /** Checks each block before it writes it. */
    static RestoreResult restore(BackupTransfer calls, BackupStream stream, RestoreOptions options) throws IOException {
        BackupRestorer restorer = new BackupRestorer(calls, stream.stored(), options);
        return restorer.restore(clusterId -> {
            try {
                restorer.sendStream(stream, clusterId);
            } catch (BackupException damaged) {
                throw new UnknownOutcomeException(
                        "The restore is incomplete: " + damaged.getMessage(),
                        ErrorCode.DATA_LOSS,
                        "DATA_LOSS",
                        null,
                        "");
            }
        });
    }

    private RestoreResult restore(Rows rows) throws IOException {
        String clusterId = begin();
        calls.listener().restoring(backup.summary(), clusterId);
        Map<Integer, String> rules = spec.getSource().getPartitionByMap();
        if (options.restoresRules() && !rules.isEmpty()) {
            for (int database = 0; database < DatabaseCodec.COUNT; database++) {
                restoreRule(database, rules.getOrDefault(database, "key"));
            }
        }
        try {
            rows.sendTo(clusterId);
            // The policy can have changed while the keys were restored.
            return result(options.hasUsers() ? Optional.of(users(AsyncSecurityAdmin::restore)) : Optional.empty());
        } catch (DotKvException failure) {
            if (failure.endpoint().isEmpty() && failure.code() == ErrorCode.DATA_LOSS) {
                throw failure;
            }
            UnknownOutcomeException incomplete = new UnknownOutcomeException(
                    failure.getMessage() + " The restore is incomplete.",
                    failure.code(),
                    failure.reason(),
                    failure.endpoint().orElse(null),
                    "");
            incomplete.initCause(failure);
            throw incomplete;
        }
    }

    /** No rule is loosened, because people restore into a cluster with a tighter one in order to change it. */
    private void restoreRule(int database, String rule) {
        AsyncClusterAdmin cluster = new AsyncClusterAdmin(calls.caller().withRetry(Retry.ROUNDS));
        try {
            DatabaseInfo before = Blocking.await(cluster.databases()).stream()
                    .filter(each -> each.number() == database && !each.isStrict())
                    .findFirst()
                    .orElse(null);
            if (before == null || before.partitionBy().equals(rule)) {
                return;
            } else if (RULES.indexOf(before.partitionBy()) > RULES.indexOf(rule)) {
                calls.listener()
                        .ruleNotRestored(
                                database, rule, "its rule " + before.partitionBy() + " keeps more keys together");
                return;
            }
            RuleOutcome outcome = Blocking.await(cluster.partitionBy(database, rule));
            if (!outcome.database().partitionBy().equals(rule)) {
                calls.listener()
                        .ruleNotRestored(
                                database,
                                rule,
                                outcome.objection().isEmpty() ? "the change has not ended" : outcome.objection());
            }
        } catch (DotKvException failure) {
            calls.listener().ruleNotRestored(database, rule, String.valueOf(failure.getMessage()));
        }
    }

    private PolicyRestore users(BiFunction<AsyncSecurityAdmin, Bytes, CompletionStage<PolicyRestore>> step)
            throws BackupException {
        if (!backup.manifest().hasPolicy()) {
            throw new BackupException(
                    "backup " + backup.number() + " has no users and roles. Restore it without --users.");
        }
        try {
            return Blocking.await(step.apply(
                    new AsyncSecurityAdmin(calls.caller().withRetry(Retry.ROUNDS)),
                    Messages.bytes(backup.manifest().getPolicy().toByteString())));
        } catch (RefusedException refused) {
            if (refused.reason().equals("WOULD_CUT_OFF")) {
                throw new BackupException("no user was restored: " + refused.getMessage()
                        + " Renew their certificates first, or restore without --users.");
            }
            throw refused;
        }
    }

    private synchronized RestoreResult result(Optional<PolicyRestore> users) {
        return new RestoreResult(
                total.getWritten(),
                total.getEqual(),
                total.getKept(),
                total.getExpired(),
                total.getDoneBefore(),
                total.getSequences(),
                total.getSessions(),
                users);
    }

    /** Registers the restore, and returns the id of the cluster. No key is written. */
    private String begin() throws IOException {
        BeginRestoreResponse target = calls.call(
                BackupServiceGrpc.getBeginRestoreMethod(),
                BeginRestoreRequest.newBuilder().setRestore(spec).build());
        int format = backup.manifest().getFormat();
        if (format > Math.max(BackupStore.FORMAT_OF_COLLECTIONS, target.getMaxFormat())) {
            throw new BackupException("nothing was restored: backup " + backup.number() + " has format " + format
                    + ", which some nodes of the cluster do not know. Upgrade all nodes first.");
        }
        return target.getClusterId();
    }

    private boolean sendFiles(BackupChain chain, String clusterId, int partition) throws IOException {
        PartitionSender sender = new PartitionSender(clusterId, partition);
        try (BackupCursor rows = chain.rows(partition)) {
            for (BackupRow row = rows.next(); row != null; row = rows.next()) {
                sender.add(row);
            }
        }
        sender.finish();
        return true;
    }

    /** Reads on while the blocks of different partitions are sent side by side. */
    private void sendStream(BackupStream stream, String clusterId) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(StreamWriter.PARTITIONS_AT_ONCE);
        Map<Integer, PartitionSender> senders = new HashMap<>();
        // By partition, the block that is being sent, oldest first.
        Map<Integer, CompletableFuture<?>> sending = new LinkedHashMap<>();
        try {
            while (true) {
                BackupStream.Block block = stream.next(options.verifier(), this::isSelected, calls.listener());
                if (block == null) {
                    sending.values().forEach(Blocking::await);
                    return;
                }
                boolean isLarge = block.rows().stream()
                        .anyMatch(row -> partitionsAtOnce(row.getSerializedSize()) < PARTITIONS_AT_ONCE);
                while (sending.containsKey(block.partition()) || sending.size() >= (isLarge ? 1 : PARTITIONS_AT_ONCE)) {
                    var unused = Blocking.await(Objects.requireNonNull(
                            sending.remove(sending.keySet().iterator().next())));
                }
                PartitionSender sender =
                        senders.computeIfAbsent(block.partition(), number -> new PartitionSender(clusterId, number));
                sending.put(block.partition(), CompletableFuture.runAsync(() -> sender.add(block), threads));
                if (block.isLast()) {
                    senders.remove(block.partition());
                }
            }
        } finally {
            threads.shutdownNow();
            Uninterruptibles.awaitTerminationUninterruptibly(threads);
        }
    }

    static int partitionsAtOnce(int largestRowBytes) {
        return Math.max(1, Math.min(PARTITIONS_AT_ONCE, ROW_BYTES_AT_ONCE / Math.max(1, largestRowBytes)));
    }

    /** The node selects among the keys inside a group of strict keys. */
    private boolean isSelected(ByteString key) {
        int ownerAt = ELEMENTS.size() + Short.BYTES;
        boolean isOfCollection = key.size() > ownerAt && key.startsWith(ELEMENTS);
        Bytes stored = Messages.bytes(isOfCollection ? key.substring(ownerAt) : key);
        return DatabaseCodec.nameOf(stored).startsWith(Messages.bytes(spec.getPrefixBytes()))
                || (!isOfCollection && key.startsWith(StrictRows.RESERVED) && DatabaseCodec.databaseOf(stored) == 0);
    }

    /** Sends the rows of one partition in batches. One thread at a time. */
    private final class PartitionSender {
        private final RestoreRowsRequest.Builder batch;
        private ByteString done = ByteString.EMPTY;

        /** How many rows were not sent, because an earlier run has passed them. */
        private long skipped;

        private long bytes;

        PartitionSender(String clusterId, int partition) {
            this.batch = RestoreRowsRequest.newBuilder()
                    .setRestore(spec)
                    .setClusterId(clusterId)
                    .setPartition(partition);
        }

        void add(BackupStream.Block block) {
            block.rows().forEach(this::add);
            if (block.isLast()) {
                finish();
            }
        }

        void add(BackupRow row) {
            if (!isSelected(row.getKey())) {
                return;
            }
            // A large row goes alone: with others it could exceed the limits of a request.
            if (batch.getRowsCount() == BATCH_ROWS || (bytes > 0 && bytes + row.getSerializedSize() > BATCH_BYTES)) {
                done = send(batch.build());
                batch.clearRows();
                bytes = 0;
            }
            if (BackupCursor.ORDER.compare(row.getKey(), done) <= 0) {
                skipped++;
            } else {
                batch.addRows(row);
                bytes += row.getSerializedSize();
            }
        }

        void finish() {
            if (batch.getRowsCount() > 0) {
                send(batch.setLast(true).build());
            }
            count(RestoreRowsResponse.newBuilder().setDoneBefore(skipped).build());
        }
    }

    private ByteString send(RestoreRowsRequest batch) {
        calls.transferred(batch.getRowsCount(), batch.getSerializedSize());
        RestoreRowsResponse answer = calls.call(BackupServiceGrpc.getRestoreRowsMethod(), batch);
        count(answer);
        return answer.getDoneUpTo();
    }

    private synchronized void count(RestoreRowsResponse answer) {
        answer.getAllFields().forEach((field, value) -> {
            if (value instanceof Long count) {
                total.setField(field, (Long) total.getField(field) + count);
            }
        });
    }
}
