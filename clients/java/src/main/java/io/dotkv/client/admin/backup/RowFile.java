package io.dotkv.client.admin.backup;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.dotkv.proto.backup.v1.BackupRow;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** Reads length-delimited rows. It holds the key of the current row, and reads the rest on request. One thread. */
final class RowFile implements Closeable {
    /** No node takes a larger message. */
    private static final int MAX_ROW_BYTES = 64 << 20;

    private static final int MAX_KEY_BYTES = 4096;
    private static final int KEY_TAG = BackupRow.KEY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final InputStream in;
    private ByteString key = ByteString.EMPTY;
    private int unreadBytes;

    RowFile(InputStream rows) {
        in = new BufferedInputStream(rows);
    }

    /** Moves to the next row; false at the end. */
    boolean next() throws IOException {
        in.skipNBytes(unreadBytes);
        int first = in.read();
        if (first < 0) {
            return false;
        }
        int length = CodedInputStream.readRawVarint32(first, in);
        if (length < 0 || length > MAX_ROW_BYTES) {
            throw new InvalidProtocolBufferException("a row has more than 64 MiB");
        }
        int keyBytes = in.read() == KEY_TAG ? CodedInputStream.readRawVarint32(in.read(), in) : 0;
        unreadBytes = length - 1 - CodedOutputStream.computeUInt32SizeNoTag(keyBytes) - keyBytes;
        if (keyBytes < 1 || keyBytes > MAX_KEY_BYTES || unreadBytes < 0) {
            throw new InvalidProtocolBufferException("a row does not begin with a key");
        }
        ByteString before = key;
        key = ByteString.copyFrom(read(keyBytes));
        if (BackupCursor.ORDER.compare(key, before) <= 0) {
            throw new BackupException("the backup is damaged: the keys of a partition do not ascend.");
        }
        return true;
    }

    ByteString key() {
        return key;
    }

    /** Reads the current row. Called at most once for each. */
    BackupRow row() throws IOException {
        BackupRow row =
                BackupRow.newBuilder().setKey(key).mergeFrom(read(unreadBytes)).build();
        unreadBytes = 0;
        if (!row.getKey().equals(key)) {
            throw new InvalidProtocolBufferException("a row has two keys");
        }
        return row;
    }

    private byte[] read(int count) throws IOException {
        byte[] bytes = new byte[count];
        ByteStreams.readFully(in, bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
