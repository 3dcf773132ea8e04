package io.dotkv.engine.journal.events;

import static com.google.common.base.Preconditions.checkArgument;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A blocked Bloom filter: a key sets two bits in each of the four words of one block, so a probe reads one cache line.
 * With 16 bits a key about 1 in 700 probes for an absent key is positive, with 32 bits 1 in 25,000.
 *
 * <p>The bits are read by address. The checks of a {@code MemorySegment} would make a probe so long that the processor
 * waits for one cache line after the other. So whoever probes must hold the run that owns the memory.
 *
 * <p>Source: Putze, Sanders, Singler, "Cache-, Hash- and Space-Efficient Bloom Filters". The hash is part of the file
 * format.
 */
@SuppressWarnings("restricted")
record BloomFilter(long address, long blocks) {
    static final int BLOCK_BYTES = 32;

    /** What stands in for a filter that is missing. */
    static final BloomFilter ALWAYS = in(Arena.global().allocate(BLOCK_BYTES).fill((byte) -1));

    /** Small runs are half of all runs and have few of the keys, so more bits for them cost little. */
    private static final int FEW_KEYS = 1 << 20;

    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    private static final ValueLayout.OfLong WORD = JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    static BloomFilter in(MemorySegment bits) {
        checkArgument(bits.isNative() && bits.byteSize() >= BLOCK_BYTES, "a filter has a block off the heap");
        return new BloomFilter(bits.address(), bits.byteSize() / BLOCK_BYTES);
    }

    static long bytesFor(long keys) {
        return ((keys < FEW_KEYS ? 4 * keys : 2 * keys) / BLOCK_BYTES + 1) * BLOCK_BYTES;
    }

    static long hash(byte[] bytes, int from, int to) {
        long hash = (long) to - from;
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

        long blockIn(long address, long blocks) {
            return address + (((hash >>> 32) * blocks) >>> 32) * BLOCK_BYTES;
        }

        boolean isIn(long block) {
            long missing = (first & ~MEMORY.get(WORD, block))
                    | (second & ~MEMORY.get(WORD, block + 8))
                    | (third & ~MEMORY.get(WORD, block + 16))
                    | (fourth & ~MEMORY.get(WORD, block + 24));
            return missing == 0;
        }

        /** A quarter of {@link #isIn} without a branch: 1 or 0. */
        long beginsIn(long block) {
            long missing = first & ~MEMORY.get(WORD, block);
            return ~(missing | -missing) >>> 63;
        }
    }

    void add(Probe key) {
        long at = key.blockIn(address, blocks);
        MEMORY.set(WORD, at, MEMORY.get(WORD, at) | key.first);
        MEMORY.set(WORD, at + 8, MEMORY.get(WORD, at + 8) | key.second);
        MEMORY.set(WORD, at + 16, MEMORY.get(WORD, at + 16) | key.third);
        MEMORY.set(WORD, at + 24, MEMORY.get(WORD, at + 24) | key.fourth);
    }
}
