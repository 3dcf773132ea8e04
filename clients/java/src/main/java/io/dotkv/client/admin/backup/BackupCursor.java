package io.dotkv.client.admin.backup;

import com.google.common.io.ByteSource;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.dotkv.proto.backup.v1.BackupRow;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the files of one partition in the order of keys. The newest file with a key decides.
 *
 * <p>Only that row is read into memory; of the other files it holds one key each. If there are more than
 * {@link #MAX_FILES}, the newest ones are first merged into a temporary file. One thread; close it.
 */
final class BackupCursor implements Closeable {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    static final int MAX_FILES = 256;

    private final PriorityQueue<Head> heads = new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.file.key(), ORDER).thenComparingInt(Head::age));
    private Closer files = Closer.create();

    private record Head(RowFile file, int age) {}

    BackupCursor(List<ByteSource> newestFirst) throws IOException {
        try {
            for (int age = 0; age < newestFirst.size(); age++) {
                if (age > 0 && age % MAX_FILES == 0) {
                    open(mergeOpenFiles(), age - 1);
                }
                open(new GZIPInputStream(files.register(newestFirst.get(age).openStream()), 8 << 10), age);
            }
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    private void open(InputStream rows, int age) throws IOException {
        advance(new Head(files.register(new RowFile(rows)), age));
    }

    /** Closes the open files, and returns their newest rows and deletes. Only the owner can read the new file. */
    @SuppressWarnings("try")
    private InputStream mergeOpenFiles() throws IOException {
        try (Closer unused = files) {
            files = Closer.create();
            FileChannel merged = files.register(FileChannel.open(
                    Files.createTempFile("dotkv-backup-", ".rows"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE));
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(merged));
            while (!heads.isEmpty()) {
                take().writeDelimitedTo(out);
            }
            out.flush();
            return Channels.newInputStream(merged.position(0));
        }
    }

    /** The next row that is not deleted; null at the end. */
    @Nullable
    BackupRow next() throws IOException {
        while (!heads.isEmpty()) {
            BackupRow row = take();
            if (row.getLeavesCount() > 0) {
                return row;
            }
        }
        return null;
    }

    /** Reads the newest row of the smallest key, and skips the older ones. */
    private BackupRow take() throws IOException {
        BackupRow row = heads.element().file.row();
        while (!heads.isEmpty() && heads.element().file.key().equals(row.getKey())) {
            advance(heads.remove());
        }
        return row;
    }

    private void advance(Head head) throws IOException {
        if (head.file.next()) {
            heads.add(head);
        }
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
