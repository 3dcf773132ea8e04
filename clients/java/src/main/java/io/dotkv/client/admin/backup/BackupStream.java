package io.dotkv.client.admin.backup;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.RowBlock;
import io.dotkv.proto.backup.v1.StreamFrame;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * A full backup that is read once from its beginning to its end, such as from standard input. Each part has a checksum,
 * so no damaged row is passed on. But only the end shows whether the stream is whole. The caller closes the input. One
 * thread.
 */
public final class BackupStream {
    private final InputStream in;
    private final StreamFrames frames = new StreamFrames();
    private final Map<Integer, PartitionRead> partitions = new HashMap<>();
    private StoredBackup backup;
    private int finished;

    /** Some rows of a partition, in the order of their keys. */
    record Block(int partition, List<BackupRow> rows, boolean isLast) {}

    private static final class PartitionRead {
        ByteString lastKey = ByteString.EMPTY;
        long rows;
        boolean isFinished;
    }

    private BackupStream(InputStream in) throws IOException {
        this.in = new BufferedInputStream(in);
        if (!Arrays.equals(this.in.readNBytes(StreamFrames.FIRST_LINE.length), StreamFrames.FIRST_LINE)) {
            throw new BackupException("the input is no backup stream. \"dotkv backup create -\" writes one.");
        }
        StreamFrame first = frames.read(this.in);
        if (!first.hasHead()) {
            throw frames.damaged("it lacks its head");
        } else if (first.getHead().getFormat() > BackupStore.LATEST_FORMAT) {
            throw new BackupException("the backup stream has format "
                    + first.getHead().getFormat() + ". Use the version of DotKV that wrote it.");
        }
        this.backup = new StoredBackup(1, first.getHead());
    }

    /**
     * Reads the head of a stream.
     *
     * @throws BackupException if the input is no backup stream
     */
    public static BackupStream open(InputStream in) throws IOException {
        return new BackupStream(in);
    }

    /** Whether a path is a file to which a backup stream was written. */
    public static boolean isIn(Path path) throws IOException {
        return Files.isRegularFile(path)
                && Arrays.equals(
                        MoreFiles.asByteSource(path)
                                .slice(0, StreamFrames.FIRST_LINE.length)
                                .read(),
                        StreamFrames.FIRST_LINE);
    }

    /** The backup. It has its size and its time of finishing only when the stream is read. */
    public Backup backup() {
        return backup.summary();
    }

    /** As {@link BackupStore#instant}. */
    public Optional<Instant> instant() {
        return backup.instant();
    }

    /** As {@link BackupStore#partitions}, when the stream is read. */
    public List<BackupPartition> partitions() {
        return backup.partitions();
    }

    /** As {@link BackupStore#manifest}, when the stream is read. */
    public Map<String, Object> manifest() {
        return backup.tree();
    }

    StoredBackup stored() {
        return backup;
    }

    /**
     * Reads the stream to its end as a restore does, and checks the order and the number of its rows.
     *
     * @throws BackupException if it is damaged or cut off
     */
    public void verify(RowVerifier check, BackupListener listener) throws IOException {
        for (Block block = next(check, key -> true, listener);
                block != null;
                block = next(check, key -> true, listener)) {
            listener.rows(block.rows.size());
        }
    }

    /**
     * The next block, or null at the end of a stream that is whole.
     *
     * @param isChecked which keys the check gets
     */
    @Nullable
    Block next(RowVerifier check, Predicate<ByteString> isChecked, BackupListener listener) throws IOException {
        StreamFrame frame = frames.read(in);
        int count = backup.manifest().getSource().getPartitions();
        if (frame.hasEnd()) {
            end(frame.getEnd(), count);
            return null;
        }
        RowBlock block = frame.getBlock();
        if (!frame.hasBlock() || block.getPartition() < 0 || block.getPartition() >= count) {
            throw frames.damaged("a frame is out of place");
        }
        PartitionRead read = partitions.computeIfAbsent(block.getPartition(), unused -> new PartitionRead());
        if (read.isFinished || partitions.size() - finished > StreamWriter.PARTITIONS_AT_ONCE) {
            throw frames.damaged("a block is out of place");
        }
        List<BackupRow> rows = rowsOf(block);
        for (BackupRow row : rows) {
            Optional<String> refusal =
                    isChecked.test(row.getKey()) ? check.refusalOf(row.toByteArray()) : Optional.empty();
            if (refusal.isPresent()) {
                throw frames.damaged("it has " + refusal.get());
            } else if (BackupCursor.ORDER.compare(row.getKey(), read.lastKey) <= 0) {
                throw frames.damaged("the keys of a partition do not ascend");
            }
            read.lastKey = row.getKey();
        }
        read.rows += rows.size();
        read.isFinished = block.getLast();
        finished += block.getLast() ? 1 : 0;
        listener.partitions(finished, count);
        return new Block(block.getPartition(), rows, block.getLast());
    }

    private List<BackupRow> rowsOf(RowBlock block) throws IOException {
        List<BackupRow> rows = new ArrayList<>();
        try (RowFile file = new RowFile(new GZIPInputStream(block.getRows().newInput()))) {
            for (long bytes = 0; file.next(); ) {
                if (bytes >= StreamWriter.BLOCK_BYTES) {
                    throw frames.damaged("a block is too long");
                }
                rows.add(file.row());
                bytes += rows.get(rows.size() - 1).getSerializedSize();
            }
        } catch (InvalidProtocolBufferException | ZipException | EOFException e) {
            throw frames.damaged("a block cannot be decoded (" + e.getMessage() + ")");
        }
        return rows;
    }

    private void end(BackupManifest manifest, int count) throws IOException {
        if (finished != count || manifest.getPartitionsCount() != count) {
            throw frames.damaged("it lacks partitions");
        }
        for (Map.Entry<Integer, PartitionRead> each : partitions.entrySet()) {
            if (each.getValue().rows != manifest.getPartitions(each.getKey()).getRows()) {
                throw frames.damaged("partition " + each.getKey() + " has a wrong number of rows");
            }
        }
        if (in.read() >= 0) {
            throw frames.damaged("bytes follow its end");
        }
        backup = new StoredBackup(1, manifest);
    }
}
