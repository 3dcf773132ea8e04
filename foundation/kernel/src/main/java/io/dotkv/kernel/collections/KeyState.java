package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * What a key holds when a command begins, without what has expired. The command's own {@link Edit} does not show.
 *
 * <p>A key holds one kind, unless clients have written several concurrently or through {@code Update}. An empty
 * collection is none. Iterators are lazy, and valid until the command ends. One thread.
 */
public interface KeyState {

    /** The kind that was written last; null if the key holds none. */
    @Nullable
    Kind kind();

    boolean has(Kind kind);

    /** When the key is gone, in milliseconds since 1970; 0 if it does not expire or is absent. */
    long expiresMillis();

    /** The string; empty if there is none. */
    Bytes string();

    /** The length of the string. It costs the same for any length. */
    default int stringLength() {
        return string().length();
    }

    /** The bytes of the string from one offset to before another, both within its length. It costs what it returns. */
    default Bytes stringPart(int from, int to) {
        return Bytes.wrap(Arrays.copyOfRange(string().array(), from, to));
    }

    /** Whether {@link Patches} can make the string longer than the limit of a value. */
    default boolean takesLongStrings() {
        return false;
    }

    /** The number of elements. It costs the same for any size. */
    long size(Kind kind);

    /** The element with a name. It costs the same for any size. */
    @Nullable
    Element element(Kind kind, Bytes name);

    /**
     * The elements of a sorted set or list within a range, after skipping some. For a set or hash the range is
     * {@link Range#ALL}, and the order is any that stays the same while the key does.
     */
    Iterator<Element> walk(Kind kind, Range range, boolean isReverse, long skipped);

    /** The {@linkplain Element#order order} of the last element within a range; null if the range has none. */
    default @Nullable Bytes lastOrder(Kind kind, Range range) {
        Iterator<Element> walk = walk(kind, range, true, 0);
        return walk.hasNext() ? walk.next().order() : null;
    }

    /** The number of elements of a sorted set or list within a range. */
    long count(Kind kind, Range range);

    /** The elements whose {@linkplain Element#hashOf hash} is at least this one, in the order of their hashes. */
    Iterator<Element> scan(Kind kind, long fromHash);

    /**
     * Whether this copy of the key has all that the writers of an element wrote before that element. An earlier element
     * of theirs that is absent was then removed, and cannot arrive later.
     */
    boolean hasAllBefore(Kind kind, Bytes name);

    /**
     * How many events the writer of an element has issued since the first one that this copy lacks, up to that element.
     * It is 0 if this copy {@linkplain #hasAllBefore has all before it}.
     */
    default long eventsSinceGap(Kind kind, Bytes name) {
        return 0;
    }

    /** The index of the consumer groups of the stream; null if this copy of the key has none. */
    default @Nullable GroupIndex groupIndex() {
        return null;
    }

    /** What a copy of this kind would read. A store without concurrent writers has no use for it. */
    default CopyContext copyContext(Kind kind) {
        return CopyContext.NONE;
    }

    /** Bytes that differ after each change of the key. An absent key has none. */
    Bytes version();
}
