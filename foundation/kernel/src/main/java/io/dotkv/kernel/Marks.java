package io.dotkv.kernel;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Expiry marks and removal marks, which change how the other leaves of their row are read. No reader sees a mark.
 * Values hide or supersede each other here only if Redis commands have written them. Any other value has an expiry of
 * its own, which is how {@code role().isOwn()} tells it apart.
 *
 * <p>The path of a removal mark is the byte 18 and the path of the removed value. The mark has the time of that value,
 * and its payload is the dot of that value: 4 bytes node, 4 bytes boot, 8 bytes counter. A removal mark is written as
 * already expired, so that the cleanup of expired leaves frees it. It has its effect for as long as it is stored.
 */
public final class Marks {
    /** The path of an expiry mark. */
    public static final Bytes EXPIRY = Bytes.wrap(new byte[] {17});

    private static final Bytes REMOVAL = Bytes.wrap(new byte[] {18});
    private static final int DOT_BYTES = 16;

    private Marks() {}

    public static boolean isMark(Leaf leaf) {
        LeafKind kind = LeafKind.of(leaf);
        return kind.describesOthers() && !kind.isCancel();
    }

    public static boolean isExpiry(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.EXPIRY_MARK;
    }

    public static boolean isEnd(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.END_MARK;
    }

    public static boolean isRemoval(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.REMOVAL_MARK;
    }

    /** Whether a leaf is the record of a removal: a removal mark, or the cancel of a reset. */
    public static boolean isRecord(Leaf leaf) {
        return LeafKind.of(leaf).isRecord();
    }

    public static Leaf removalOf(Leaf value, Dot dot, long wallMillis) {
        return new Leaf(
                dot, REMOVAL.concat(placeOf(value)), PlainLeaves.rankOf(value), sortable(value.dot()), wallMillis);
    }

    /** Whether a removal mark is about the values at the path of a leaf. */
    public static boolean concerns(Leaf mark, Leaf value) {
        byte[] marked = mark.path().array();
        byte[] path = placeOf(value).array();
        return Arrays.equals(marked, 1, marked.length, path, 0, path.length);
    }

    /**
     * Whether a removal mark hides a value: a Redis command has written the value, and it is older than the removed
     * value at the same path.
     */
    public static boolean hides(Leaf mark, Leaf value) {
        if (value.role().isOwn() || !concerns(mark, value)) {
            return false;
        }
        int order = PlainLeaves.rankOf(value).compareTo(mark.time());
        // A string that is stored in pieces has a header leaf, which keeps the time of the value that the string began
        // as. With equal times, the header is therefore a later change of the removed value, and is not hidden.
        return order < 0
                || (order == 0
                        && !value.path().equals(PlainLeaves.HEADER)
                        && sortable(value.dot()).compareTo(mark.payload()) < 0);
    }

    /**
     * The path at which a value competes with others for being the newest. The header leaf of a string that is stored
     * in pieces competes with the plain values, whose path is empty.
     */
    private static Bytes placeOf(Leaf value) {
        return PlainLeaves.isOfValue(value.path()) ? Bytes.EMPTY : value.path();
    }

    /**
     * Whether a value that a Redis command has written is superseded: {@code others} has a newer value that a Redis
     * command has written at the same path, or a removal mark that hides the value.
     */
    public static boolean hasLost(Leaf value, List<Leaf> others) {
        for (Leaf other : others) {
            if (isRemoval(other)
                    ? hides(other, value)
                    : !other.role().isOwn()
                            && !value.role().isOwn()
                            && other.path().equals(value.path())
                            && Leaf.NEWEST_FIRST.compare(other, value) < 0) {
                return true;
            }
        }
        return false;
    }

    private static Bytes sortable(Dot dot) {
        return Bytes.wrap(ByteBuffer.allocate(DOT_BYTES)
                .putInt(dot.actor().node())
                .putInt(dot.actor().boot())
                .putLong(dot.counter())
                .array());
    }
}
