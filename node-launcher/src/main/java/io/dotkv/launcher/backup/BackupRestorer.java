package io.dotkv.launcher.backup;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Key;
import io.dotkv.launcher.client.CallFailed;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.proto.backup.v1.RestoreSpec;
import java.io.IOException;
import java.util.List;

/** Sends the rows of a backup to a cluster, which decides what to write and records the progress. */
public final class BackupRestorer {
    private static final int PARTITIONS_AT_ONCE = 4;
    private static final int BATCH_ROWS = 256;
    private static final int BATCH_BYTES = 1 << 20;
    private static final ByteString RESERVED = ByteString.copyFrom(Key.RESERVED.array());

    private final BackupClient calls;
    private final BackupStore store;
    private final List<BackupStore.Backup> chain;
    private final RestoreSpec spec;
    private final RestoreRowsResponse.Builder total = RestoreRowsResponse.newBuilder();

    public BackupRestorer(BackupClient calls, BackupStore store, List<BackupStore.Backup> chain, RestoreSpec spec) {
        this.calls = calls;
        this.store = store;
        this.chain = chain;
        this.spec = spec;
    }

    /** Checks all files and registers the restore. Returns the id of the cluster. No key is written. */
    public String begin() throws CallFailed, IOException {
        for (int partition = 0; partition < spec.getSource().getPartitions(); partition++) {
            store.verify(chain, partition);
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
                        PARTITIONS_AT_ONCE,
                        partition -> restorePartition(clusterId, partition))
                .forEach(skipped -> add(
                        RestoreRowsResponse.newBuilder().setDoneBefore(skipped).build()));
        return total.build();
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
        try (BackupCursor rows = store.rows(chain, partition)) {
            for (BackupRow row = rows.next(); row != null; row = rows.next()) {
                // The node selects among the keys inside a group of strict keys.
                boolean isSelected = row.getKey().startsWith(spec.getPrefixBytes())
                        || row.getKey().startsWith(RESERVED);
                if (isSelected && BackupCursor.ORDER.compare(row.getKey(), done) <= 0) {
                    skipped++;
                } else if (isSelected) {
                    batch.addRows(row);
                    bytes += row.getSerializedSize();
                }
                if (batch.getRowsCount() == BATCH_ROWS || bytes >= BATCH_BYTES) {
                    done = send(batch.build());
                    batch.clearRows();
                    bytes = 0;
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
