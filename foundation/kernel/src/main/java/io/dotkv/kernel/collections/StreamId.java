package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The id of an entry of a stream. Both numbers are unsigned. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {

    /** Below all ids that an entry can have. */
    public static final StreamId ZERO = new StreamId(0, 0);

    public static final StreamId MAX = new StreamId(-1, -1);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,20})(?:-([0-9]{1,20}))?");

    /** @param sequence of a text that has only milliseconds */
    public static Optional<StreamId> parse(String text, long sequence) {
        Matcher parts = TEXT.matcher(text);
        try {
            return parts.matches()
                    ? Optional.of(new StreamId(
                            Long.parseUnsignedLong(parts.group(1)),
                            parts.group(2) == null ? sequence : Long.parseUnsignedLong(parts.group(2))))
                    : Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** The id after this one, which must not be {@link #MAX}. */
    public StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    /** The id before this one, which must not be {@link #ZERO}. */
    public StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    public boolean isAbove(StreamId other) {
        return compareTo(other) > 0;
    }

    public StreamId max(StreamId other) {
        return isAbove(other) ? this : other;
    }

    /** 16 bytes that sort as the ids do. */
    public Bytes bytes() {
        return Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(millis)
                .putLong(sequence)
                .array());
    }

    @Override
    public int compareTo(StreamId other) {
        return millis == other.millis
                ? Long.compareUnsigned(sequence, other.sequence)
                : Long.compareUnsigned(millis, other.millis);
    }

    /** As Redis writes an id, such as {@code 1700000000000-0}. */
    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
