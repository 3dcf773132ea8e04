package io.dotkv.client.admin.backup;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.proto.backup.v1.StreamFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes or reads the frames of one backup stream, with their chain of checksums. One thread at a time. */
final class StreamFrames {
    static final byte[] FIRST_LINE = "DotKV backup stream 1\n".getBytes(StandardCharsets.US_ASCII);

    /** The largest row, with the rows before it in its block. */
    private static final int MAX_FRAME_BYTES = 68 << 20;

    private static final int CHECKSUM_BYTES = 32;

    private byte[] checksum = new byte[0];
    private long position = FIRST_LINE.length;

    private void add(byte[] frame) {
        checksum = Hashing.sha256()
                .newHasher()
                .putBytes(checksum)
                .putBytes(frame)
                .hash()
                .asBytes();
    }

    void write(StreamFrame frame, OutputStream out) throws IOException {
        byte[] bytes = frame.toByteArray();
        add(bytes);
        out.write(Ints.toByteArray(bytes.length));
        out.write(bytes);
        out.write(checksum);
    }

    /** Returns a frame only if its checksum is right. */
    StreamFrame read(InputStream in) throws IOException {
        int length = Ints.fromByteArray(readExactly(in, Integer.BYTES));
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw damaged("a frame is too long");
        }
        byte[] bytes = readExactly(in, length);
        add(bytes);
        if (!Arrays.equals(checksum, readExactly(in, CHECKSUM_BYTES))) {
            throw damaged("a checksum is wrong");
        }
        try {
            return StreamFrame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw damaged("a frame cannot be decoded");
        }
    }

    private byte[] readExactly(InputStream in, int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        position += bytes.length;
        if (bytes.length < count) {
            throw new BackupException("the backup stream is cut off after byte " + position
                    + ". Use another copy, or create a full backup.");
        }
        return bytes;
    }

    BackupException damaged(String why) {
        return new BackupException("the backup stream is damaged before byte " + position + ": " + why
                + ". Use another copy, or create a full backup.");
    }
}
