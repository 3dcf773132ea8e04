package io.dotkv.commands.list;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The names and ranks of list elements. The <i>name</i> is a unique id, and the <i>rank</i> is the position by which
 * the list is sorted. A rank begins with an integer in eight bytes that sort like the numbers. A push takes the next
 * integer beyond the end of the list. An insertion takes a fraction between its neighbours, in further bytes.
 * Concurrent pushes can take the same rank, and their elements are then sorted by name.
 */
public final class ListPositions {

    private static final int NAME_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private ListPositions() {}

    /** The name of one of the elements that a command adds. */
    public static Bytes name(CommandId id, int index) {
        return Bytes.wrap(ByteBuffer.allocate(NAME_BYTES)
                .putLong(id.high())
                .putLong(id.low())
                .putInt(index)
                .array());
    }

    /** Whether a name is that of an element which this command adds. */
    public static boolean isOf(Bytes name, CommandId id) {
        ByteBuffer bytes = ByteBuffer.wrap(name.array());
        return name.length() == NAME_BYTES && bytes.getLong() == id.high() && bytes.getLong() == id.low();
    }

    public static Bytes rank(long position) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                .putLong(position ^ Long.MIN_VALUE)
                .array());
    }

    /**
     * The rank that lies {@code steps} integers after an element, or before it if {@code steps} is negative. An empty
     * list has its end at 0.
     */
    public static Bytes beyond(@Nullable Element end, long steps) {
        return rank(
                steps + (end == null ? 0 : ByteBuffer.wrap(end.rank().array()).getLong() ^ Long.MIN_VALUE));
    }

    /** A short rank that puts an element of any name between two neighbours. Null if no short enough rank fits. */
    static @Nullable Bytes between(Element before, Element after) {
        byte[] low = before.order().array();
        byte[] high = after.order().array();
        for (int length = Math.max(Long.BYTES, Arrays.mismatch(low, high) + 1);
                length <= Element.MAX_RANK_BYTES;
                length++) {
            BigInteger least = new BigInteger(1, Arrays.copyOf(low, length));
            BigInteger half = new BigInteger(1, Arrays.copyOf(high, length))
                    .subtract(least)
                    .shiftRight(1);
            if (half.signum() > 0) {
                // The extra high bit keeps toByteArray from dropping leading zeros.
                byte[] middle = least.add(half).setBit(length * Byte.SIZE).toByteArray();
                return Bytes.wrap(Arrays.copyOfRange(middle, 1, middle.length));
            }
        }
        return null;
    }
}
