package io.dotkv.kernel;

/** The hash slots of a Redis cluster. Source: the Redis cluster specification, "Key distribution model". */
public final class RedisSlots {
    public static final int COUNT = 16_384;

    /** That of the CRC-16 of XMODEM. */
    private static final int POLYNOMIAL = 0x1021;

    private static final char[] CHECKSUMS = checksumsOfBytes();

    private RedisSlots() {}

    /**
     * The slot of a name. If something stands between the first opening brace and the next closing one, only that
     * counts.
     */
    public static int of(byte[] name) {
        return of(name, 0);
    }

    /** The slot of the name that begins at an index. */
    public static int of(byte[] bytes, int from) {
        int open = indexOf(bytes, '{', from);
        int close = indexOf(bytes, '}', open);
        boolean hasTag = close > open + 1 && close < bytes.length;
        return (hasTag ? checksum(bytes, open + 1, close) : checksum(bytes, from, bytes.length)) % COUNT;
    }

    private static int indexOf(byte[] bytes, char wanted, int from) {
        int at = from;
        while (at < bytes.length && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private static int checksum(byte[] bytes, int from, int to) {
        int sum = 0;
        for (int at = from; at < to; at++) {
            sum = (sum << 8) ^ CHECKSUMS[((sum >>> 8) ^ bytes[at]) & 0xff];
        }
        return sum & 0xffff;
    }

    private static char[] checksumsOfBytes() {
        char[] sums = new char[256];
        for (int value = 0; value < sums.length; value++) {
            int sum = value << 8;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum << 1) ^ ((sum & 0x8000) == 0 ? 0 : POLYNOMIAL);
            }
            sums[value] = (char) sum;
        }
        return sums;
    }
}
