package io.dotkv.redis.cluster;

import com.google.common.primitives.Bytes;

/** The hash slots of a Redis cluster. Source: the Redis cluster specification, "Key distribution model". */
public final class KeySlots {
    public static final int COUNT = 16_384;

    /** That of the CRC-16 of XMODEM. */
    private static final int POLYNOMIAL = 0x1021;

    private KeySlots() {}

    /**
     * The slot of a key. If something stands between the first opening brace and the next closing one, only that
     * counts.
     */
    public static int of(byte[] key) {
        int open = Bytes.indexOf(key, (byte) '{');
        int close = open + 1;
        while (open >= 0 && close < key.length && key[close] != '}') {
            close++;
        }
        boolean hasTag = close > open + 1 && close < key.length;
        return (hasTag ? checksum(key, open + 1, close) : checksum(key, 0, key.length)) % COUNT;
    }

    private static int checksum(byte[] bytes, int from, int to) {
        int sum = 0;
        for (int at = from; at < to; at++) {
            sum ^= (bytes[at] & 0xff) << 8;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = ((sum << 1) ^ ((sum & 0x8000) == 0 ? 0 : POLYNOMIAL)) & 0xffff;
            }
        }
        return sum;
    }
}
