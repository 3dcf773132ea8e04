package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * One element of a collection.
 *
 * @param name identifies it: the member of a set or sorted set, the field of a hash, or a unique id in a list
 * @param rank places it: a {@linkplain Scores score} in a sorted set, a position in a list or a stream.
 *     Of a field that expires, it is that time. Otherwise it is empty
 * @param value of a field or a list element; otherwise empty
 */
public record Element(Bytes name, Bytes rank, Bytes value) {

    /** The most bytes of a name. */
    public static final int MAX_NAME_BYTES = 1 << 20;

    /**
     * The most bytes of a name that its {@link #order} has in full, because an order is part of a key of the engine.
     */
    public static final int MAX_SORTED_NAME_BYTES = 32 << 10;

    /** The most bytes of a rank. */
    public static final int MAX_RANK_BYTES = 1_000;

    /** The length of a {@link #digestOf digest}. */
    public static final int DIGEST_BYTES = 16;

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Element::newDigest);

    public static Element member(Bytes name) {
        return new Element(name, Bytes.EMPTY, Bytes.EMPTY);
    }

    public static Element field(Bytes name, Bytes value) {
        return new Element(name, Bytes.EMPTY, value);
    }

    public static Element scored(Bytes name, double score) {
        return new Element(name, Scores.encode(score), Bytes.EMPTY);
    }

    /** The score of an element of a sorted set. */
    public double score() {
        return Scores.decode(rank);
    }

    /** When a field of a hash is gone, in milliseconds since 1970; 0 if it has no expiry of its own. */
    public long expiresMillis() {
        return rank.isEmpty() ? 0 : ByteBuffer.wrap(rank.array()).getLong();
    }

    /** The same field with another expiry; 0 for none. */
    public Element expiring(long millis) {
        return new Element(name, rankOfExpiry(Leaf.boundedExpiry(millis)), value);
    }

    /** The rank of a field that expires at a time, or never for 0. */
    public static Bytes rankOfExpiry(long millis) {
        return millis == 0
                ? Bytes.EMPTY
                : Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(millis).array());
    }

    /**
     * Sorted sets and lists ascend by these bytes. A long name has only its start in them, and then its digest, which
     * keeps the orders of two elements apart.
     */
    public Bytes order() {
        return name.length() <= MAX_SORTED_NAME_BYTES
                ? rank.concat(name)
                : rank.concat(Bytes.wrap(Arrays.copyOf(name.array(), MAX_SORTED_NAME_BYTES)))
                        .concat(digestOf(name));
    }

    public long sizeBytes() {
        return (long) name.length() + rank.length() + value.length();
    }

    /**
     * The start of the SHA-256 of a name. Clients choose names, so they must not be able to find two with one digest.
     */
    public static Bytes digestOf(Bytes name) {
        return Bytes.wrap(Arrays.copyOf(SHA_256.get().digest(name.array()), DIGEST_BYTES));
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** The place of a name in a {@linkplain KeyState#scan scan}: the first 63 bits of its digest. */
    public static long hashOf(Bytes name) {
        return ByteBuffer.wrap(digestOf(name).array()).getLong() >>> 1;
    }
}
