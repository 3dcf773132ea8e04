package io.dotkv.client.admin.backup;

import com.google.protobuf.ByteString;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.proto.backup.v1.RowBlock;
import io.dotkv.proto.backup.v1.SnapshotEnd;
import io.dotkv.proto.backup.v1.StreamFrame;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Copies the partitions of a cluster into a {@link BackupStream}. One thread, which starts others. */
final class StreamWriter {
    /** A restore can work on as many at once. */
    static final int PARTITIONS_AT_ONCE = 3;

    /** No further row joins a block of this size. */
    static final int BLOCK_BYTES = 256 << 10;

    private final BackupTransfer calls;
    private final BackupInstant instant;
    private final OutputStream out;
    private final StreamFrames frames = new StreamFrames();

    StreamWriter(BackupTransfer calls, BackupInstant instant, OutputStream out) {
        this.calls = calls;
        this.instant = instant;
        this.out = out;
    }

    /** Writes all but the {@link #end}, and returns what the manifest says of the partitions. */
    List<PartitionManifest> write(BackupManifest head) throws IOException {
        out.write(StreamFrames.FIRST_LINE);
        write(StreamFrame.newBuilder().setHead(head));
        return calls.forEach(
                head.getSource().getPartitions(), PARTITIONS_AT_ONCE, partition -> new Copy(partition).run());
    }

    void end(BackupManifest manifest) throws IOException {
        write(StreamFrame.newBuilder().setEnd(manifest));
        out.flush();
    }

    private synchronized void write(StreamFrame.Builder frame) throws IOException {
        frames.write(frame.build(), out);
    }

    /** The copy of one partition. */
    private final class Copy {
        private final int partition;
        private final List<BackupRow> block = new ArrayList<>();
        private long blockBytes;
        private long rows;
        private long sizeBytes;

        Copy(int partition) {
            this.partition = partition;
        }

        PartitionManifest run() throws IOException {
            SnapshotEnd end = instant.readOnce(partition, this::add);
            writeBlock(true);
            return PartitionManifest.newBuilder()
                    .setSnapshot(end)
                    .setRows(rows)
                    .setStored(rows)
                    .setSizeBytes(sizeBytes)
                    .build();
        }

        private boolean add(BackupRow row) throws IOException {
            if (blockBytes >= BLOCK_BYTES) {
                writeBlock(false);
            }
            block.add(row);
            blockBytes += row.getSerializedSize();
            rows++;
            return true;
        }

        private void writeBlock(boolean isLast) throws IOException {
            ByteString.Output packed = ByteString.newOutput();
            try (OutputStream gzip = new BufferedOutputStream(new GZIPOutputStream(packed))) {
                for (BackupRow row : block) {
                    row.writeDelimitedTo(gzip);
                }
            }
            block.clear();
            blockBytes = 0;
            sizeBytes += packed.size();
            write(StreamFrame.newBuilder()
                    .setBlock(RowBlock.newBuilder()
                            .setPartition(partition)
                            .setRows(packed.toByteString())
                            .setLast(isLast)));
        }
    }
}
