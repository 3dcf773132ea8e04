package io.dotkv.storage.api;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The 128-bit MurmurHash3 of some bytes, x64 variant with seed 0. Every request needs it, so it is computed without the
 * buffers of a streaming hasher.
 *
 * <p>Source: Austin Appleby, SMHasher.
 *
 * @param first the first eight bytes of the hash, read as a little-endian number
 * @param second the other eight
 */
record Murmur3(long first, long second) {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;
    private static final int BLOCK = 2 * Long.BYTES;

    static Murmur3 of(byte[] bytes) {
        long first = 0;
        long second = 0;
        int at = 0;
        for (; at + BLOCK <= bytes.length; at += BLOCK) {
            first ^= mixFirst((long) WORDS.get(bytes, at));
            first = (Long.rotateLeft(first, 27) + second) * 5 + 0x52dce729;
            second ^= mixSecond((long) WORDS.get(bytes, at + Long.BYTES));
            second = (Long.rotateLeft(second, 31) + first) * 5 + 0x38495ab5;
        }
        first ^= mixFirst(rest(bytes, at)) ^ bytes.length;
        second ^= mixSecond(rest(bytes, at + Long.BYTES)) ^ bytes.length;
        first += second;
        second = avalanche(second + first);
        first = avalanche(first) + second;
        return new Murmur3(first, second + first);
    }

    /** The word at a place, with zeros for the bytes behind the end. */
    private static long rest(byte[] bytes, int from) {
        long word = 0;
        for (int at = Math.min(bytes.length, from + Long.BYTES) - 1; at >= from; at--) {
            word = word << Byte.SIZE | (bytes[at] & 0xff);
        }
        return word;
    }

    private static long mixFirst(long word) {
        return Long.rotateLeft(word * C1, 31) * C2;
    }

    private static long mixSecond(long word) {
        return Long.rotateLeft(word * C2, 33) * C1;
    }

    private static long avalanche(long half) {
        long mixed = (half ^ half >>> 33) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ mixed >>> 33;
    }
}
