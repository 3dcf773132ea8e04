package io.dotkv.client.admin.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.ServerStream;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.backup.v1.SnapshotEnd;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Copies snapshots of partitions into the files of one backup. Any thread. */
final class SnapshotWriter {
    private static final int BUFFER_BYTES = 64 << 10;

    private final BackupTransfer calls;
    private final String clusterId;
    private final @Nullable BackupChain parents;

    /** @param parents the chain that the backup continues; null for a full backup */
    SnapshotWriter(BackupTransfer calls, String clusterId, @Nullable BackupChain parents) {
        this.calls = calls;
        this.clusterId = clusterId;
        this.parents = parents;
    }

    PartitionManifest write(int partition, Path path) throws IOException {
        ReadSnapshotRequest.Builder request = ReadSnapshotRequest.newBuilder()
                .setClusterId(clusterId)
                .setPartition(partition)
                .setMaxFormat(BackupStore.LATEST_FORMAT);
        if (parents != null) {
            request.setSince(
                    parents.manifest().getPartitions(partition).getSnapshot().getClock());
        }
        Attempts.Attempt<Optional<PartitionManifest>, IOException> attempt = (endpoint, failures) ->
                copy(endpoint, request.setAttempt(failures).build(), path);
        Optional<PartitionManifest> written = calls.retry(attempt);
        if (written.isEmpty()) {
            request.clearSince();
            written = calls.retry(attempt);
        }
        return written.orElseThrow();
    }

    /** Empty if an abridged row cannot be completed from the previous backup. */
    private Optional<PartitionManifest> copy(Endpoint endpoint, ReadSnapshotRequest request, Path path)
            throws CallFailed, IOException {
        try (BackupCursor previous =
                        parents == null ? new BackupCursor(List.of()) : parents.rows(request.getPartition());
                PendingFile file = new PendingFile(path);
                HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), file.out());
                GZIPOutputStream gzip = new GZIPOutputStream(hashed, BUFFER_BYTES)) {
            OutputStream out = new BufferedOutputStream(gzip, BUFFER_BYTES);
            DifferenceWriter difference = new DifferenceWriter(previous, out);
            Optional<SnapshotEnd> end = read(endpoint, request, difference);
            if (end.isEmpty()) {
                return Optional.empty();
            }
            PartitionManifest.Builder manifest = difference.finish();
            out.flush();
            gzip.finish();
            file.commit();
            return Optional.of(manifest.setSnapshot(end.get())
                    .setSizeBytes(Files.size(path))
                    .setSha256(hashed.hash().toString())
                    .build());
        }
    }

    private Optional<SnapshotEnd> read(Endpoint endpoint, ReadSnapshotRequest request, DifferenceWriter difference)
            throws CallFailed, IOException {
        try (ServerStream<ReadSnapshotResponse> stream =
                ServerStream.open(calls.caller(), endpoint, BackupServiceGrpc.getReadSnapshotMethod(), request)) {
            while (true) {
                ReadSnapshotResponse message = calls.next(stream);
                calls.transferred(message.getRowsCount(), message.getSerializedSize());
                for (BackupRow row : message.getRowsList()) {
                    if (!difference.add(row)) {
                        return Optional.empty();
                    }
                }
                if (message.getEnd().hasTime()) {
                    return Optional.of(message.getEnd());
                }
            }
        }
    }
}
