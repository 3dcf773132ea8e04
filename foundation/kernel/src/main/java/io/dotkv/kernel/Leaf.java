package io.dotkv.kernel;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A current value of a key, or of a place inside it, with the dot of the event that wrote it. A dot labels at most one
 * leaf, and the leaf of a dot is the same everywhere, except for its expiry. The expiry is a last-writer-wins register
 * that exists as long as the leaf does.
 *
 * @param path the place inside the key; empty for the plain value of the key
 * @param time when the coordinating replica took the write
 * @param expiresMillis the wall time from which readers no longer see the leaf, in milliseconds since 1970; 0 if it
 *     does not expire. A later time than {@link #LAST_MILLIS} is reduced to that limit
 * @param renewal the event that set the expiry; null if the write itself did
 * @param role says whether the leaf has an expiry of its own, or shares the one expiry of its key, as the leaves that
 *     Redis commands write do
 */
public record Leaf(
        Dot dot,
        Bytes path,
        HybridTime time,
        Bytes payload,
        long expiresMillis,
        @Nullable Renewal renewal,
        ExpiryRole role) {
    /** The latest expiry, in the year 10889. Like every wall time, it has 48 bits. */
    public static final long LAST_MILLIS = (1L << 48) - 1;

    /** About how much a leaf, a row or a delta takes in memory beside keys, paths and payloads. */
    static final int OVERHEAD_BYTES = 64;

    /** The order in which clients see siblings: newest hybrid time first, and at equal times the higher dot first. */
    public static final Comparator<Leaf> NEWEST_FIRST =
            Comparator.comparing(Leaf::time).thenComparing(Leaf::dot).reversed();

    /*
     * Two copies of a leaf can differ in their expiry although neither names a renewal, because a data folder of format
     * 2 stores the renewed expiry without the renewal. Of such copies, the one that expires later wins.
     */
    private static final Comparator<Leaf> LAST_RENEWED = Comparator.comparing(
                    Leaf::renewal, Comparator.nullsFirst(Comparator.<Renewal>naturalOrder()))
            .thenComparingLong(leaf -> leaf.expiresMillis == 0 ? Long.MAX_VALUE : leaf.expiresMillis);

    /** The expiry is bounded here, so that a leaf has one expiry whether it is written, stored, sent or restored. */
    public Leaf {
        expiresMillis = boundedExpiry(expiresMillis);
    }

    /** Limits an expiry, read as an unsigned number, to {@link #LAST_MILLIS}. */
    public static long boundedExpiry(long millis) {
        return Long.compareUnsigned(millis, LAST_MILLIS) > 0 ? LAST_MILLIS : millis;
    }

    /** A leaf with an expiry of its own. */
    public Leaf(Dot dot, Bytes path, HybridTime time, Bytes payload, long expiresMillis, @Nullable Renewal renewal) {
        this(dot, path, time, payload, expiresMillis, renewal, ExpiryRole.OWN);
    }

    /** A leaf whose expiry was never renewed. */
    public Leaf(Dot dot, Bytes path, HybridTime time, Bytes payload, long expiresMillis) {
        this(dot, path, time, payload, expiresMillis, null);
    }

    /** A leaf that does not expire. */
    public Leaf(Dot dot, Bytes path, HybridTime time, Bytes payload) {
        this(dot, path, time, payload, 0);
    }

    public Leaf expiring(long millis, @Nullable Renewal by) {
        return new Leaf(dot, path, time, payload, millis, by, role);
    }

    public Leaf as(ExpiryRole other) {
        return other.equals(role) ? this : new Leaf(dot, path, time, payload, expiresMillis, renewal, other);
    }

    /**
     * The wall time at which the leaf was written, with two exceptions. A leaf that changes an existing string, as for
     * {@code APPEND}, gives the time at which that string was created. An expiry mark gives the time at which its key
     * was created.
     */
    public long bornMillis() {
        return time.millis() - role.ageMillis();
    }

    /**
     * Of two copies of the leaf with one dot, the copy that was renewed last. The join is commutative, associative and
     * idempotent.
     */
    public Leaf join(Leaf other) {
        return LAST_RENEWED.compare(this, other) >= 0 ? this : other;
    }

    public boolean isWithin(DotSet events) {
        return events.contains(dot) && (renewal == null || events.contains(renewal.dot()));
    }

    public boolean isExpiredAt(long wallMillis) {
        return expiresMillis != 0 && expiresMillis <= wallMillis;
    }

    /** The newest time among some leaves; {@link HybridTime#ZERO} for none. */
    public static HybridTime newestTime(List<Leaf> leaves) {
        HybridTime newest = HybridTime.ZERO;
        for (int index = 0; index < leaves.size(); index++) {
            newest = newest.max(leaves.get(index).time);
        }
        return newest;
    }

    public Leaf holding(Bytes other) {
        return new Leaf(dot, path, time, other, expiresMillis, renewal, role);
    }

    public long sizeBytes() {
        return (long) path.length() + payload.length();
    }

    public static long sizeBytes(List<Leaf> leaves) {
        long bytes = 0;
        for (int index = 0; index < leaves.size(); index++) {
            bytes += leaves.get(index).sizeBytes();
        }
        return bytes;
    }

    /** About how much memory some leaves hold. */
    static long weightBytes(List<Leaf> leaves) {
        return sizeBytes(leaves) + (long) OVERHEAD_BYTES * leaves.size();
    }
}
