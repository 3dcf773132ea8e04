package io.dotkv.engine.log;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A record of a segment, and its bytes: checksum (4), kind (1), the lengths of key and value as varints, key, value.
 * The checksum is the CRC-32C of the rest, mixed with the location, so that a record is valid in one place only.
 */
@SuppressWarnings("ArrayRecordComponent")
record SegmentRecord(RecordKind kind, byte[] key, byte[] value, Location location) {
    static final byte[] NOTHING = new byte[0];

    /** The largest array. It is more than a frame of the journal holds, so what was acknowledged there fits. */
    static final int MAX_BYTES = Integer.MAX_VALUE - 8;

    /** With a key of less than 2 MiB; the journal takes none that is longer than 64 KiB. */
    static final int MAX_HEADER_BYTES = 13;

    private static final int KIND = 4;
    private static final int LENGTHS = 5;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    static boolean fits(int keyBytes, int valueBytes) {
        return (long) keyBytes + valueBytes <= MAX_BYTES - MAX_HEADER_BYTES;
    }

    static int length(int keyBytes, int valueBytes) {
        return LENGTHS + varintBytes(keyBytes) + varintBytes(valueBytes) + keyBytes + valueBytes;
    }

    /** The length that the record which begins here claims; 0 when no record can begin so. */
    static int lengthAt(byte[] bytes, int start, int end) {
        int keyBytes = varintAt(bytes, start + LENGTHS, end);
        int valueBytes = keyBytes < 0 ? -1 : varintAt(bytes, start + LENGTHS + varintBytes(keyBytes), end);
        return valueBytes >= 0 && fits(keyBytes, valueBytes) ? length(keyBytes, valueBytes) : 0;
    }

    void encode(byte[] bytes, int start) {
        bytes[start + KIND] = kind.code;
        int at = putVarint(bytes, putVarint(bytes, start + LENGTHS, key.length), value.length);
        System.arraycopy(key, 0, bytes, at, key.length);
        System.arraycopy(value, 0, bytes, at + key.length, value.length);
        INT.set(bytes, start, checksum(bytes, start, location));
    }

    /** The record that was read from this location; null when it is damaged. */
    static @Nullable SegmentRecord decode(byte[] bytes, int start, Location location) {
        RecordKind kind = RecordKind.of(bytes[start + KIND]);
        if (kind == null || !isIntact(bytes, start, location)) {
            return null;
        }
        int end = start + location.length();
        int valueStart = valueStart(bytes, start, end);
        byte[] key = Arrays.copyOfRange(bytes, valueStart - varintAt(bytes, start + LENGTHS, end), valueStart);
        return new SegmentRecord(kind, key, Arrays.copyOfRange(bytes, valueStart, end), location);
    }

    /** The value of the put that was read from this location; null when it is damaged. */
    static byte @Nullable [] valueOf(byte[] bytes, Location location) {
        return bytes[KIND] == RecordKind.PUT.code && isIntact(bytes, 0, location)
                ? Arrays.copyOfRange(bytes, valueStart(bytes, 0, bytes.length), bytes.length)
                : null;
    }

    private static boolean isIntact(byte[] bytes, int start, Location location) {
        return (int) INT.get(bytes, start) == checksum(bytes, start, location)
                && lengthAt(bytes, start, start + location.length()) == location.length();
    }

    private static int valueStart(byte[] bytes, int start, int end) {
        return end - varintAt(bytes, start + LENGTHS + varintBytes(varintAt(bytes, start + LENGTHS, end)), end);
    }

    private static int checksum(byte[] bytes, int start, Location location) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start + KIND, location.length() - KIND);
        return checksum(crc, location);
    }

    /** @param crc of the record's bytes behind the checksum */
    static int checksum(CRC32C crc, Location location) {
        long place = (location.segment() * 0xc2b2ae3d27d4eb4fL + location.offset()) * 0x9e3779b97f4a7c15L;
        return (int) (crc.getValue() ^ (place >>> 32));
    }

    private static int varintBytes(int value) {
        return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }

    private static int putVarint(byte[] bytes, int start, int value) {
        int at = start;
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    /** A number of up to five bytes; negative when there is none. */
    private static int varintAt(byte[] bytes, int start, int end) {
        int value = 0;
        for (int at = start; at < Math.min(end, start + 5); at++) {
            value |= (bytes[at] & 0x7f) << (7 * (at - start));
            if (bytes[at] >= 0) {
                return value;
            }
        }
        return -1;
    }
}
