package io.dotkv.launcher.backup;

import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.proto.backup.v1.BackupRow;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Merges the files of one partition in the order of keys. The newest file with a key decides. One thread; close it. */
final class BackupCursor implements Closeable {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** No node takes a larger message. */
    private static final int MAX_ROW_BYTES = 64 << 20;

    private final Closer files = Closer.create();
    private final PriorityQueue<Head> heads = new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.row.getKey(), ORDER).thenComparingInt(Head::age));
    private ByteString last = ByteString.EMPTY;

    private record Head(BackupRow row, int age, InputStream rest) {}

    BackupCursor(List<ByteSource> newestFirst) throws IOException {
        try {
            for (int age = 0; age < newestFirst.size(); age++) {
                InputStream file = files.register(newestFirst.get(age).openStream());
                advance(
                        age,
                        files.register(new BufferedInputStream(new GZIPInputStream(file, 16 << 10))),
                        ByteString.EMPTY);
            }
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    /** The next row that is not deleted; null at the end. */
    @Nullable
    BackupRow next() throws IOException {
        while (!heads.isEmpty()) {
            Head head = heads.remove();
            boolean isNewest = !head.row.getKey().equals(last);
            last = head.row.getKey();
            advance(head.age, head.rest, last);
            if (isNewest && head.row.getLeavesCount() > 0) {
                return head.row;
            }
        }
        return null;
    }

    private void advance(int age, InputStream in, ByteString after) throws IOException {
        BackupRow row = read(in);
        if (row != null && ORDER.compare(row.getKey(), after) <= 0) {
            throw new BackupException("the backup is damaged: the keys of a partition do not ascend.");
        } else if (row != null) {
            heads.add(new Head(row, age, in));
        }
    }

    private static @Nullable BackupRow read(InputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            return null;
        }
        int length = CodedInputStream.readRawVarint32(first, in);
        if (length < 0 || length > MAX_ROW_BYTES) {
            throw new InvalidProtocolBufferException("a row has more than 64 MiB");
        }
        byte[] row = new byte[length];
        ByteStreams.readFully(in, row);
        return BackupRow.parseFrom(row);
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
