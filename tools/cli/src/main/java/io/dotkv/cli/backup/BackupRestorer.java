package io.dotkv.cli.backup;

import com.google.protobuf.ByteString;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.kernel.Key;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.proto.backup.v1.RestoreSpec;
import java.io.IOException;
import java.util.Optional;

/** Sends the rows of a backup to a cluster, which decides what to write and records the progress. */
public final class BackupRestorer {
    private static final int PARTITIONS_AT_ONCE = 4;

    /** Each partition holds a few copies of its current row. Their rows together stay below this, or one is alone. */
    private static final int ROW_BYTES_AT_ONCE = 32 << 20;

    private static final int BATCH_ROWS = 256;
    private static final int BATCH_BYTES = 1 << 20;
    private static final ByteString RESERVED = ByteString.copyFrom(Key.RESERVED.array());

    private final BackupTransfer calls;
    private final BackupChain chain;
    private final RestoreSpec spec;
    private final RestoreRowsResponse.Builder total = RestoreRowsResponse.newBuilder();
    private int largestRowBytes;

    BackupRestorer(BackupTransfer calls, BackupChain chain, RestoreSpec spec) {
        this.calls = calls;
        this.chain = chain;
        this.spec = spec;
    }

    /** Checks all rows and registers the restore. Returns the id of the cluster. No key is written. */
    public String begin(RowVerifier check) throws CallFailed, IOException {
        RowVerifier ofSelected = row -> isSelected(row.getKey()) ? check.refusalOf(row) : Optional.empty();
        for (int partition = 0; partition < spec.getSource().getPartitions(); partition++) {
            largestRowBytes = Math.max(
                    largestRowBytes, chain.verify(partition, ofSelected).largestRowBytes());
        }
        return calls.call(
                        BackupServiceGrpc.getBeginRestoreMethod(),
                        BeginRestoreRequest.newBuilder().setRestore(spec).build())
                .getClusterId();
    }

    /** Returns the sums of all answers. Called once. */
    public RestoreRowsResponse restore(String clusterId) throws CallFailed, IOException {
        calls.forEach(
                        spec.getSource().getPartitions(),
                        partitionsAtOnce(largestRowBytes),
                        partition -> restorePartition(clusterId, partition))
                .forEach(skipped -> add(
                        RestoreRowsResponse.newBuilder().setDoneBefore(skipped).build()));
        return total.build();
    }

    static int partitionsAtOnce(int largestRowBytes) {
        return Math.clamp(ROW_BYTES_AT_ONCE / Math.max(1, largestRowBytes), 1, PARTITIONS_AT_ONCE);
    }

    /** The node selects among the keys inside a group of strict keys. */
    private boolean isSelected(ByteString key) {
        return key.startsWith(spec.getPrefixBytes()) || key.startsWith(RESERVED);
    }

    /** Returns how many rows were not sent, because an earlier run has passed them. */
    private long restorePartition(String clusterId, int partition) throws CallFailed, IOException {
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
            send(batch.build());
        }
        return skipped;
    }

    private ByteString send(RestoreRowsRequest batch) throws CallFailed, IOException {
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
