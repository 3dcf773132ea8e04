package io.dotkv.client.admin.backup;

import com.google.protobuf.ByteString;
import io.dotkv.client.admin.cluster.AsyncClusterAdmin;
import io.dotkv.client.admin.cluster.DatabaseInfo;
import io.dotkv.client.admin.cluster.RuleOutcome;
import io.dotkv.client.admin.security.AsyncSecurityAdmin;
import io.dotkv.client.admin.security.PolicyRestore;
import io.dotkv.client.call.DotKvException;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
    private final BackupChain chain;
    private final RestoreOptions options;
    private final RestoreSpec spec;
    private final RestoreRowsResponse.Builder total = RestoreRowsResponse.newBuilder();
    private int largestRowBytes;

    BackupRestorer(BackupTransfer calls, BackupChain chain, RestoreOptions options) {
        this.calls = calls;
        this.chain = chain;
        this.options = options;
        this.spec = options.spec(chain.manifest());
    }

    /** Called once. */
    RestoreResult restore() throws IOException {
        if (options.hasUsers()) {
            var unused = users(AsyncSecurityAdmin::planRestore);
        }
        String clusterId = begin();
        calls.listener().restoring(chain.newest(), clusterId);
        Map<Integer, String> rules = spec.getSource().getPartitionByMap();
        if (options.restoresRules() && !rules.isEmpty()) {
            for (int database = 0; database < DatabaseCodec.COUNT; database++) {
                restoreRule(database, rules.getOrDefault(database, "key"));
            }
        }
        try {
            restoreRows(clusterId);
            // The policy can have changed while the keys were restored.
            return result(options.hasUsers() ? Optional.of(users(AsyncSecurityAdmin::restore)) : Optional.empty());
        } catch (DotKvException failure) {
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
        if (!chain.manifest().hasPolicy()) {
            throw new BackupException(
                    "backup " + chain.newest().number() + " has no users and roles. Restore it without --users.");
        }
        try {
            return Blocking.await(step.apply(
                    new AsyncSecurityAdmin(calls.caller().withRetry(Retry.ROUNDS)),
                    Messages.bytes(chain.manifest().getPolicy().toByteString())));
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

    /** Checks all rows and registers the restore. Returns the id of the cluster. No key is written. */
    private String begin() throws IOException {
        for (int partition = 0; partition < spec.getSource().getPartitions(); partition++) {
            largestRowBytes = Math.max(
                    largestRowBytes,
                    chain.verify(partition, options.verifier(), this::isSelected)
                            .largestRowBytes());
        }
        BeginRestoreResponse target = calls.call(
                BackupServiceGrpc.getBeginRestoreMethod(),
                BeginRestoreRequest.newBuilder().setRestore(spec).build());
        int format = chain.manifest().getFormat();
        if (format > Math.max(BackupStore.FORMAT_OF_COLLECTIONS, target.getMaxFormat())) {
            throw new BackupException(
                    "nothing was restored: backup " + chain.newest().number() + " has format " + format
                            + ", which some nodes of the cluster do not know. Upgrade all nodes first.");
        }
        return target.getClusterId();
    }

    private void restoreRows(String clusterId) throws IOException {
        calls.forEach(
                        spec.getSource().getPartitions(),
                        partitionsAtOnce(largestRowBytes),
                        partition -> restorePartition(clusterId, partition))
                .forEach(skipped -> add(
                        RestoreRowsResponse.newBuilder().setDoneBefore(skipped).build()));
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

    /** Returns how many rows were not sent, because an earlier run has passed them. */
    private long restorePartition(String clusterId, int partition) throws IOException {
        RestoreRowsRequest.Builder batch = RestoreRowsRequest.newBuilder()
                .setRestore(spec)
                .setClusterId(clusterId)
                .setPartition(partition);
        ByteString done = ByteString.EMPTY;
        long skipped = 0;
        long bytes = 0;
        try (BackupCursor rows = chain.rows(partition)) {
            for (BackupRow row = rows.next(); row != null; row = rows.next()) {
                if (!isSelected(row.getKey())) {
                    continue;
                }
                // A large row goes alone: with others it could exceed the limits of a request.
                if (batch.getRowsCount() == BATCH_ROWS
                        || (bytes > 0 && bytes + row.getSerializedSize() > BATCH_BYTES)) {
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
        }
        if (batch.getRowsCount() > 0) {
            send(batch.setLast(true).build());
        }
        return skipped;
    }

    private ByteString send(RestoreRowsRequest batch) {
        calls.transferred(batch.getRowsCount(), batch.getSerializedSize());
        RestoreRowsResponse answer = calls.call(BackupServiceGrpc.getRestoreRowsMethod(), batch);
        add(answer);
        return answer.getDoneUpTo();
    }

    private synchronized void add(RestoreRowsResponse answer) {
        answer.getAllFields().forEach((field, value) -> {
            if (value instanceof Long count) {
                total.setField(field, (Long) total.getField(field) + count);
            }
        });
    }
}
