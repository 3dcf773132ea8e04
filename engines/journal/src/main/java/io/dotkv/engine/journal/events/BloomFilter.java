package io.dotkv.engine.journal.events;

import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A blocked Bloom filter of 16 bits a key: a key sets two bits in each of the four words of one block, so a probe reads
 * one cache line. About 1 in 700 probes for an absent key is positive.
 *
 * <p>Source: Putze, Sanders, Singler, "Cache-, Hash- and Space-Efficient Bloom Filters". The hash is part of the file
 * format.
 */
record BloomFilter(MemorySegment bits) {
    static final int BLOCK_BYTES = 32;

    private static final int KEYS_PER_BLOCK = 16;
    private static final ValueLayout.OfLong WORD = JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** What stands in for a filter that is missing. */
    static final BloomFilter ALWAYS =
            new BloomFilter(MemorySegment.ofArray(new byte[BLOCK_BYTES]).fill((byte) -1));

    static long bytesFor(long keys) {
        return (keys / KEYS_PER_BLOCK + 1) * BLOCK_BYTES;
    }

    static long hash(byte[] bytes, int from, int to) {
        long hash = mix(to - from);
        int at = from;
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(bytes, at));
        }
        long rest = 0;
        for (; at < to; at++) {
            rest = rest << 8 | (bytes[at] & 0xff);
        }
        return mix(hash ^ rest);
    }

    /** The step of SplitMix64. */
    private static long mix(long value) {
        long mixed = value + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
        return mixed ^ mixed >>> 31;
    }

    /** The bits of a key in a block: the same in every filter. */
    record Probe(long hash, long first, long second, long third, long fourth) {
        static Probe of(long hash) {
            long more = mix(hash);
            return new Probe(hash, twoBits(more), twoBits(more >>> 12), twoBits(more >>> 24), twoBits(more >>> 36));
        }

        private static long twoBits(long twelve) {
            return 1L << (twelve & 63) | 1L << (twelve >>> 6 & 63);
        }
    }

    void add(Probe key) {
        long at = blockOf(key);
        bits.set(WORD, at, bits.get(WORD, at) | key.first);
        bits.set(WORD, at + 8, bits.get(WORD, at + 8) | key.second);
        bits.set(WORD, at + 16, bits.get(WORD, at + 16) | key.third);
        bits.set(WORD, at + 24, bits.get(WORD, at + 24) | key.fourth);
    }

    /** Has no branch, so that the processor waits for the cache lines of several filters at once. */
    boolean mayContain(Probe key) {
        long at = blockOf(key);
        long missing = (key.first & ~bits.get(WORD, at))
                | (key.second & ~bits.get(WORD, at + 8))
                | (key.third & ~bits.get(WORD, at + 16))
                | (key.fourth & ~bits.get(WORD, at + 24));
        return missing == 0;
    }

    private long blockOf(Probe key) {
        return Math.unsignedMultiplyHigh(key.hash, bits.byteSize() / BLOCK_BYTES) * BLOCK_BYTES;
    }
}
