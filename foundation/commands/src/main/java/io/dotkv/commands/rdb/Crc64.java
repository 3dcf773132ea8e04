package io.dotkv.commands.rdb;

import java.util.stream.LongStream;

/** The checksum of payloads and files: CRC-64 with the Jones polynomial, beginning at 0. */
final class Crc64 {

    private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;
    private static final long[] REMAINDERS =
            LongStream.range(0, 256).map(Crc64::remainderOf).toArray();

    private Crc64() {}

    /** The checksum after the first {@code count} of some further bytes. */
    static long after(long before, byte[] bytes, int count) {
        long crc = before;
        for (int at = 0; at < count; at++) {
            crc = REMAINDERS[(int) ((crc ^ bytes[at]) & 0xff)] ^ (crc >>> Byte.SIZE);
        }
        return crc;
    }

    private static long remainderOf(long oneByte) {
        long remainder = oneByte;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            remainder = (remainder >>> 1) ^ ((remainder & 1) * POLYNOMIAL);
        }
        return remainder;
    }
}
