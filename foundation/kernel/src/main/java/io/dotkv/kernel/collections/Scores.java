package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import java.nio.ByteBuffer;

/** Scores as eight bytes that are ordered like the numbers. Negative zero is stored as zero, and NaN is no score. */
public final class Scores {

    public static final int BYTES = Long.BYTES;

    private Scores() {}

    public static Bytes encode(double score) {
        if (Double.isNaN(score)) {
            throw new IllegalArgumentException("a score is a number");
        }
        long bits = Double.doubleToLongBits(score + 0.0);
        return bytesOf(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    /** Reads the first eight bytes. */
    public static double decode(Bytes rank) {
        long bits = ByteBuffer.wrap(rank.array()).getLong();
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    /** The least bound above the {@linkplain Element#order order} of all elements with this score. */
    public static Bytes above(double score) {
        return bytesOf(ByteBuffer.wrap(encode(score).array()).getLong() + 1);
    }

    private static Bytes bytesOf(long bits) {
        return Bytes.wrap(ByteBuffer.allocate(BYTES).putLong(bits).array());
    }
}
