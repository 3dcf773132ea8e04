package io.dotkv.peers;

import java.util.Arrays;

/** Writes a message in the wire format of Protocol Buffers. It can be cleared and used again. */
final class ProtoWriter {
    private static final int MAX_HEADER_BYTES = 16;

    private byte[] bytes = new byte[128];
    private int length;

    ProtoWriter clear() {
        length = 0;
        return this;
    }

    ProtoWriter number(int field, long value) {
        reserve(0);
        varint(field << 3);
        varint(value);
        return this;
    }

    ProtoWriter bytes(int field, byte[] value) {
        return delimited(field, value, value.length);
    }

    ProtoWriter message(int field, ProtoWriter value) {
        return delimited(field, value.bytes, value.length);
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private ProtoWriter delimited(int field, byte[] value, int valueBytes) {
        reserve(valueBytes);
        varint(field << 3 | 2);
        varint(valueBytes);
        System.arraycopy(value, 0, bytes, length, valueBytes);
        length += valueBytes;
        return this;
    }

    private void reserve(int valueBytes) {
        int needed = length + MAX_HEADER_BYTES + valueBytes;
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * needed);
        }
    }

    private void varint(long value) {
        long rest = value;
        for (; (rest & ~0x7f) != 0; rest >>>= 7) {
            bytes[length++] = (byte) (rest | 0x80);
        }
        bytes[length++] = (byte) rest;
    }
}
