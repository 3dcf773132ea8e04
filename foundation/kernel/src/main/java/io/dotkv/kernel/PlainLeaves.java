package io.dotkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Says which leaves make up the plain value of a key. These are the leaves that puts have written, the headers of a
 * string in pages, its decimal increments, and the key's counter if a command such as {@code INCR} has added to it. A
 * counter that only updates have changed is a data type beside the plain value.
 *
 * <p>The reasons: {@code docs/internals/decisions/0115-one-value-for-all-protocols.md}.
 */
public final class PlainLeaves {
    /** The path of the shares of a key's own counter. */
    public static final Bytes COUNTER = Bytes.wrap(new byte[] {3});

    /** The path of the shares of a key's decimal increments, which always belong to its plain value. */
    public static final Bytes DECIMAL = Bytes.wrap(new byte[] {16});

    /** The path of the header of a string that is stored in pages. */
    public static final Bytes HEADER = Bytes.wrap(new byte[] {20});

    private static final int ORIGIN_TIME_AT = 2;

    private PlainLeaves() {}

    /** Tells the parts of the plain value among these leaves of a key. */
    public static Predicate<Leaf> among(List<Leaf> leaves) {
        List<Long> expiries = new ArrayList<>(0);
        for (Leaf leaf : leaves) {
            if (isIncrement(leaf)) {
                expiries.add(leaf.expiresMillis());
            }
        }
        // An increment that has expired must not draw a later counter into the value.
        return leaf -> leaf.path().isEmpty()
                || Marks.isExpiry(leaf)
                || Marks.isEnd(leaf)
                || leaf.path().equals(HEADER)
                || leaf.path().equals(DECIMAL)
                || (leaf.path().equals(COUNTER) && expiries.contains(leaf.expiresMillis()));
    }

    /** Whether the leaves at a path are a part of what a command reads as the string of a key. */
    public static boolean isOfString(Bytes path) {
        return isOfValue(path) || path.equals(COUNTER) || path.equals(DECIMAL);
    }

    /** Whether a leaf at a path is a whole value of a key, or the header of one in pages. */
    public static boolean isOfValue(Bytes path) {
        return path.isEmpty() || path.equals(HEADER);
    }

    /** The time by which a value competes with concurrent ones. That of a header is the time of its origin. */
    public static HybridTime rankOf(Leaf value) {
        return value.path().equals(HEADER) && value.payload().length() >= ORIGIN_TIME_AT + Long.BYTES
                ? new HybridTime(ByteBuffer.wrap(value.payload().array()).getLong(ORIGIN_TIME_AT))
                : value.time();
    }

    /** Whether some of these leaves of a key are no part of its plain value. */
    public static boolean haveTypeBeside(List<Leaf> leaves) {
        for (Leaf leaf : leaves) {
            if (!leaf.path().isEmpty()) {
                return !leaves.stream().allMatch(among(leaves));
            }
        }
        return false;
    }

    /**
     * Whether a leaf is a decimal share, or a share of the counter that is marked as an increment of the plain value.
     */
    public static boolean isIncrement(Leaf leaf) {
        return leaf.path().equals(DECIMAL) || (leaf.path().equals(COUNTER) && isMarked(leaf.payload()));
    }

    /** Whether the share of any counter has the mark of an increment. */
    public static boolean isMarked(Bytes share) {
        return share.length() > 1 && share.array()[share.length() - 1] == 0 && share.array()[share.length() - 2] < 0;
    }

    /** Marks the varint of a share by a needless zero byte at its end. */
    public static Bytes asIncrement(Bytes share) {
        byte[] longer = Arrays.copyOf(share.array(), share.length() + 1);
        longer[share.length() - 1] |= (byte) 0x80;
        return Bytes.wrap(longer);
    }
}
