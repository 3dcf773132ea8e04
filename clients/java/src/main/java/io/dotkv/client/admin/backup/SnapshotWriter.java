package io.dotkv.client.admin.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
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
    private final BackupInstant instant;
    private final @Nullable BackupChain parents;

    /** @param parents the chain that the backup continues; null for a full backup */
    SnapshotWriter(BackupTransfer calls, BackupInstant instant, @Nullable BackupChain parents) {
        this.calls = calls;
        this.instant = instant;
        this.parents = parents;
    }

    PartitionManifest write(int partition, Path path) throws IOException {
        ReadSnapshotRequest.Builder request = instant.requestFor(partition);
        if (parents != null) {
            request.setSince(
                    parents.manifest().getPartitions(partition).getSnapshot().getClock());
        }
        Attempts.Attempt<Optional<PartitionManifest>, IOException> attempt = (endpoint, failures) ->
                copy(endpoint, request.setAttempt(failures).build(), path);
        Optional<PartitionManifest> written = instant.retry(partition, attempt);
        if (written.isEmpty()) {
            request.clearSince();
            written = instant.retry(partition, attempt);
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
            Optional<SnapshotEnd> end = calls.read(endpoint, request, difference::add);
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
}
