package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the number of distinct elements in 16,384 registers, in the string encoding of Redis. The union of two is
 * the maximum of each register, so concurrent versions merge in any order. Mutable, for one thread.
 *
 * <pre>
 * header   "HYLL", 0 for dense or 1 for sparse, three unused bytes, eight bytes of a cached count
 * dense    six bits for each register, the lowest bit first
 * sparse   00nnnnnn or 01nnnnnn nnnnnnnn: n + 1 zeros     1vvvvvnn: n + 1 registers with the value v + 1
 * </pre>
 *
 * The cached count is never read, and is written as stale. The estimator is the one that Redis uses, by Otmar Ertl.
 */
public final class HyperLogLog {

    private static final Bytes MAGIC = Bytes.utf8("HYLL");
    private static final int INDEX_BITS = 14;
    private static final int REGISTERS = 1 << INDEX_BITS;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final int REGISTER_BITS = 6;
    private static final int REGISTER_MASK = (1 << REGISTER_BITS) - 1;
    private static final int HEADER_BYTES = 16;
    private static final int ENCODING_AT = 4;
    private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE;
    private static final int MAX_SPARSE_BYTES = 3_000;
    private static final int MAX_SPARSE_VALUE = 32;
    private static final double ALPHA = 0.5 / StrictMath.log(2);
    private static final long HASH_SEED = 0xadc83b19L;
    private static final long HASH_FACTOR = 0xc6a4a7935bd1e995L;

    /** The dense form and one spare byte, so that each register lies within two bytes. */
    private final byte[] dense = new byte[DENSE_BYTES + 1];

    private boolean staysDense;

    /** Whether a string is meant to be a HyperLogLog. Its registers can still be damaged. */
    public static boolean hasHeader(Bytes string) {
        return string.length() >= HEADER_BYTES
                && string.startsWith(MAGIC)
                && (string.array()[ENCODING_AT] == 1
                        || (string.array()[ENCODING_AT] == 0 && string.length() == DENSE_BYTES));
    }

    /** Null if the string is no valid HyperLogLog. */
    public static @Nullable HyperLogLog decode(Bytes string) {
        if (!hasHeader(string)) {
            return null;
        }
        HyperLogLog decoded = new HyperLogLog();
        if (string.array()[ENCODING_AT] == 1) {
            return decoded.readSparse(string.array()) ? decoded : null;
        }
        System.arraycopy(string.array(), 0, decoded.dense, 0, DENSE_BYTES);
        decoded.staysDense = true;
        return decoded;
    }

    private boolean readSparse(byte[] sparse) {
        int index = 0;
        int at = HEADER_BYTES;
        while (at < sparse.length && index < REGISTERS) {
            int code = sparse[at++] & 0xff;
            if (code < 0x40) {
                index += code + 1;
            } else if (code < 0x80 && at < sparse.length) {
                index += (((code & 0x3f) << Byte.SIZE) | (sparse[at++] & 0xff)) + 1;
            } else if (code >= 0x80 && index + (code & 3) < REGISTERS) {
                for (int more = code & 3; more >= 0; more--) {
                    raise(index++, ((code >> 2) & 0x1f) + 1);
                }
            } else {
                return false;
            }
        }
        return at == sparse.length && index == REGISTERS;
    }

    /** The newest of concurrent strings. If that is a HyperLogLog, its union with all others that are one. */
    static Bytes merged(Bytes newest, List<Leaf> leaves) {
        HyperLogLog union = decode(newest);
        if (union == null) {
            return newest;
        }
        boolean hasGrown = false;
        for (Leaf leaf : leaves) {
            HyperLogLog sibling = leaf.path().isEmpty() ? decode(leaf.payload()) : null;
            hasGrown |= sibling != null && union.addAll(sibling);
        }
        return hasGrown ? union.encode() : newest;
    }

    /** The sparse form while that is short, and the dense form from then on. */
    public Bytes encode() {
        byte[] sparse = staysDense ? null : sparse();
        byte[] encoded = sparse == null ? Arrays.copyOf(dense, DENSE_BYTES) : sparse;
        Arrays.fill(encoded, 0, HEADER_BYTES, (byte) 0);
        System.arraycopy(MAGIC.array(), 0, encoded, 0, MAGIC.length());
        encoded[ENCODING_AT] = (byte) (sparse == null ? 0 : 1);
        encoded[HEADER_BYTES - 1] = (byte) 0x80;
        return Bytes.wrap(encoded);
    }

    private byte @Nullable [] sparse() {
        ByteBuffer out = ByteBuffer.allocate(MAX_SPARSE_BYTES + Short.BYTES).position(HEADER_BYTES);
        for (int index = 0; index < REGISTERS; ) {
            int value = register(index++);
            int more = 0;
            for (; index < REGISTERS && (value == 0 || more < 3) && register(index) == value; index++) {
                more++;
            }
            if (more >= 0x40) {
                out.putShort((short) (0x4000 | more));
            } else {
                out.put((byte) (value == 0 ? more : 0x80 | ((value - 1) << 2) | more));
            }
            if (value > MAX_SPARSE_VALUE || out.position() > MAX_SPARSE_BYTES) {
                return null;
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Adds an element, and says whether a register has grown. */
    public boolean add(Bytes element) {
        long hash = hash(element.array());
        int zeros = Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS));
        return raise((int) (hash & (REGISTERS - 1)), zeros + 1);
    }

    /** Adds the elements of another, and says whether a register has grown. */
    public boolean addAll(HyperLogLog other) {
        staysDense |= other.staysDense;
        boolean hasGrown = false;
        for (int index = 0; index < REGISTERS; index++) {
            hasGrown |= raise(index, other.register(index));
        }
        return hasGrown;
    }

    private int register(int index) {
        int bit = index * REGISTER_BITS;
        int at = HEADER_BYTES + (bit >> 3);
        return (((dense[at] & 0xff) | (dense[at + 1] << Byte.SIZE)) >> (bit & 7)) & REGISTER_MASK;
    }

    private boolean raise(int index, int value) {
        int old = register(index);
        if (value > old) {
            int bit = index * REGISTER_BITS;
            int flipped = (old ^ value) << (bit & 7);
            dense[HEADER_BYTES + (bit >> 3)] ^= (byte) flipped;
            dense[HEADER_BYTES + (bit >> 3) + 1] ^= (byte) (flipped >> Byte.SIZE);
        }
        return value > old;
    }

    /** The estimate, with a standard error of 0.81 %. */
    public long count() {
        double[] shares = new double[REGISTER_MASK + 1];
        for (int index = 0; index < REGISTERS; index++) {
            shares[register(index)] += 1.0 / REGISTERS;
        }
        double mean = tau(1 - shares[RANK_BITS + 1]);
        for (int value = RANK_BITS; value > 0; value--) {
            mean = (mean + shares[value]) / 2;
        }
        return shares[0] == 1 ? 0 : Math.round(ALPHA * REGISTERS / (mean + sigma(shares[0])));
    }

    /** The correction for empty registers: x plus the sum of x^(2^k) 2^(k-1) over all k from 1. */
    private static double sigma(double x) {
        double sum = x;
        int k = 1;
        for (double power = x * x; power > 0; power *= power) {
            sum += Math.scalb(power, k++ - 1);
        }
        return sum;
    }

    /** The correction for full registers: a third of 1 - x minus the sum of (1 - x^(2^-k))^2 2^-k. */
    private static double tau(double x) {
        double sum = 1 - x;
        double root = x;
        for (int k = 1; k < Long.SIZE; k++) {
            root = Math.sqrt(root);
            sum -= Math.scalb((1 - root) * (1 - root), -k);
        }
        return sum / 3;
    }

    /** MurmurHash64A, which the encoding prescribes. */
    private static long hash(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        long hash = HASH_SEED ^ (bytes.length * HASH_FACTOR);
        while (in.remaining() >= Long.BYTES) {
            hash = (hash ^ (folded(in.getLong() * HASH_FACTOR) * HASH_FACTOR)) * HASH_FACTOR;
        }
        for (int shift = 0; in.hasRemaining(); shift += Byte.SIZE) {
            hash ^= (in.get() & 0xffL) << shift;
        }
        return folded(folded(bytes.length % Long.BYTES == 0 ? hash : hash * HASH_FACTOR) * HASH_FACTOR);
    }

    private static long folded(long bits) {
        return bits ^ (bits >>> 47);
    }
}
