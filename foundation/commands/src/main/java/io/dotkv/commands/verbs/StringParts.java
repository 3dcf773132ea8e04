package io.dotkv.commands.verbs;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.types.PagedString;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How a string is copied if it is too long for one message. Each <i>part</i> is an element with up to 1 MiB of the
 * string as its value. The first part has no name, like a whole string, and is written by {@link Verbs#LOAD}. Each
 * other part has its offset as its name, in decimal digits, and is written by {@link Verbs#LOAD_PART}. A part of only
 * zeros is left out, unless it is the first or the last, so a sparse bitmap is cheap to copy.
 */
public final class StringParts {
    public static final int BYTES = 1 << 20;

    /** The cursor with which {@link Verbs#PAGE} begins to read a string in parts. */
    public static final Bytes FIRST_CURSOR = Argument.of(0);

    /** The error of a program that finds another length than before. Only a fault lets a client pass its latch. */
    public static final Reply.Failed INTERRUPTED =
            Reply.Failed.notApplied("After a fault, another client has changed the string while it was read.");

    private StringParts() {}

    public static boolean areNeededFor(long length) {
        return length > PagedString.MAX_WHOLE_BYTES;
    }

    /** The part with these bytes at an offset of a string of this length; null if that part is left out. */
    public static @Nullable Element of(long offset, Bytes bytes, long length) {
        if (offset == 0) {
            return Element.field(Bytes.EMPTY, bytes);
        }
        return offset + bytes.length() < length && areZeros(bytes.array())
                ? null
                : Element.field(Argument.of(offset), bytes);
    }

    /** All bytes are zeros if the first one is, and each equals the next. The comparison of arrays is vectorized. */
    private static boolean areZeros(byte[] bytes) {
        return bytes.length == 0
                || (bytes[0] == 0 && Arrays.equals(bytes, 0, bytes.length - 1, bytes, 1, bytes.length));
    }
}
