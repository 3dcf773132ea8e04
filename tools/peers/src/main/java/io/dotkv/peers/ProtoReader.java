package io.dotkv.peers;

import java.util.Arrays;

/** Reads a message in the wire format of Protocol Buffers, from its first field to its last. */
final class ProtoReader {
    private final byte[] bytes;
    private final int end;
    private int position;
    private int field;
    private long number;

    ProtoReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private ProtoReader(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
    }

    /** Moves to the next field; false at the end. */
    boolean next() {
        if (position >= end) {
            return false;
        }
        int tag = (int) varint();
        field = tag >>> 3;
        switch (tag & 7) {
            case 0 -> number = varint();
            case 1 -> position += Long.BYTES;
            case 2 -> {
                number = varint();
                position += (int) number;
            }
            case 5 -> position += Integer.BYTES;
            default -> throw new IllegalArgumentException("unknown wire type in the tag " + tag);
        }
        return true;
    }

    /** Moves to the next field with this number; false if there is none. */
    boolean find(int wanted) {
        while (next()) {
            if (field == wanted) {
                return true;
            }
        }
        return false;
    }

    /** The message in the next field with this number, or an empty one. */
    ProtoReader enter(int wanted) {
        return find(wanted) ? message() : new ProtoReader(bytes, 0, 0);
    }

    /** The length of the next field with this number, or -1. */
    int lengthOf(int wanted) {
        return find(wanted) ? (int) number : -1;
    }

    int field() {
        return field;
    }

    long number() {
        return number;
    }

    ProtoReader message() {
        return new ProtoReader(bytes, position - (int) number, position);
    }

    byte[] bytes() {
        return Arrays.copyOfRange(bytes, position - (int) number, position);
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
