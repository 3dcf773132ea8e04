package io.dotkv.engine.journal.table;

/**
 * A quick hash of keys: words are folded by a multiplication to 128 bits. Both factors depend on a secret seed, so that
 * a client cannot choose keys that collide. It is never stored.
 */
public final class KeyHash {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    private final long seed;
    private final long secret;

    public KeyHash(long seed) {
        this.seed = seed;
        this.secret = fold(~seed, GOLDEN) | 1;
    }

    public int of(byte[] key) {
        return of(key, 0, key.length);
    }

    int of(byte[] bytes, int offset, int length) {
        long hash = seed + length * GOLDEN;
        int end = offset + length;
        long last = 0;
        if (length < Long.BYTES) {
            for (int at = offset; at < end; at++) {
                last = last << Byte.SIZE | (bytes[at] & 0xff);
            }
        } else {
            for (int at = offset; at < end - Long.BYTES; at += Long.BYTES) {
                hash = fold(hash ^ EncodedBatch.longAt(bytes, at), secret);
            }
            last = EncodedBatch.longAt(bytes, end - Long.BYTES);
        }
        return (int) fold(fold(hash ^ last, secret), GOLDEN);
    }

    private static long fold(long left, long right) {
        return (left * right) ^ Math.unsignedMultiplyHigh(left, right);
    }
}
