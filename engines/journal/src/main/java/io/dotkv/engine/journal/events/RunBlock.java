package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import com.google.common.primitives.Ints;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of one block of a run in place. An entry is the length of its key, the length of its value plus one
 * (0 for a deletion), both as varints, and then key and value. A block ends with a checksum. One thread at a time.
 */
final class RunBlock {
    static final int CHECKSUM_BYTES = 4;

    private byte[] bytes = new byte[0];
    private long position = -1;
    private int end;
    private int at;
    private int keyAt;
    private int valueAt;
    private boolean isDeletion;

    /** Goes before the first entry of a block; of the same file each time. */
    void load(RunFile file, long blockPosition, int size) {
        at = 0;
        if (position != blockPosition) {
            position = -1;
            end = 0;
            bytes = bytes.length < size ? new byte[size + size / 8] : bytes;
            file.readChecked(blockPosition, bytes, size);
            position = blockPosition;
            end = size - CHECKSUM_BYTES;
        }
    }

    /** Makes this a block of one entry that is in no file. */
    RunBlock holding(byte[] key, byte @Nullable [] value) {
        keyAt = 0;
        valueAt = key.length;
        at = valueAt + (value == null ? 0 : value.length);
        bytes = bytes.length < at ? new byte[2 * at] : bytes;
        System.arraycopy(key, 0, bytes, 0, key.length);
        isDeletion = value == null;
        if (value != null) {
            System.arraycopy(value, 0, bytes, valueAt, value.length);
        }
        return this;
    }

    boolean next() {
        if (at >= end) {
            return false;
        }
        int keyBytes = readVarint();
        int valueBytes = readVarint() - 1;
        isDeletion = valueBytes < 0;
        keyAt = at;
        valueAt = keyAt + keyBytes;
        at = valueAt + Math.max(0, valueBytes);
        return true;
    }

    private int readVarint() {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte part = bytes[at++];
            value |= (part & 0x7f) << shift;
            if (part >= 0) {
                return value;
            }
        }
    }

    int compareKey(byte[] key) {
        return compareUnsigned(bytes, keyAt, valueAt, key, 0, key.length);
    }

    int compareKey(RunBlock other) {
        return compareUnsigned(bytes, keyAt, valueAt, other.bytes, other.keyAt, other.valueAt);
    }

    boolean isInGroupOf(byte[] key, EventKind kind) {
        return Arrays.equals(bytes, keyAt, keyAt + kind.groupBytes(keyBytes()), key, 0, kind.groupBytes(key.length));
    }

    long keyHash() {
        return BloomFilter.hash(bytes, keyAt, valueAt);
    }

    boolean isDeletion() {
        return isDeletion;
    }

    int keyBytes() {
        return valueAt - keyAt;
    }

    int valueBytes() {
        return at - valueAt;
    }

    byte[] key() {
        return Arrays.copyOfRange(bytes, keyAt, valueAt);
    }

    byte[] value() {
        return Arrays.copyOfRange(bytes, valueAt, at);
    }

    int intValue() {
        return Ints.fromBytes(bytes[valueAt], bytes[valueAt + 1], bytes[valueAt + 2], bytes[valueAt + 3]);
    }

    /** Copies key and value. */
    void copyTo(byte[] target, int offset) {
        System.arraycopy(bytes, keyAt, target, offset, at - keyAt);
    }
}
