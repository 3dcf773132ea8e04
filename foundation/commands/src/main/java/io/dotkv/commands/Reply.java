package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a command, in the types of RESP3. Each also has a form in RESP2. */
public sealed interface Reply {

    Reply OK = new Status("OK");

    /** For a command that would add to a database beyond its limit. */
    Failed OOM = new Failed("OOM command not allowed when used memory > 'maxmemory'.");

    Reply NIL = new Nil(false);
    Reply NIL_ARRAY = new Nil(true);

    /** A line of text. */
    record Status(String text) implements Reply {}

    /** @param text begins with a code, such as {@code ERR} or {@code WRONGTYPE} */
    record Failed(String text) implements Reply {}

    record Int(long value) implements Reply {}

    /** A bulk string in RESP2. */
    record Real(double value) implements Reply {}

    record Bulk(Bytes bytes) implements Reply {}

    /** @param isArray whether RESP2 has a null array for it, instead of a null bulk string */
    record Nil(boolean isArray) implements Reply {}

    /** Several replies. */
    record Items(Shape shape, List<Reply> items) implements Reply {}

    /** What the items of a reply are in RESP3. In RESP2 they are one flat array. */
    enum Shape {
        ARRAY,
        SET,
        /** Keys and values in turn. */
        MAP,
        /** An array of arrays with two items each. The list has the items of all pairs in turn. */
        PAIRS,
        /** A message that answers no request. */
        PUSH,
        /** Keys and values in turn. Unlike the other shapes, it is {@link #PAIRS} in RESP2. */
        PAIRED_MAP;

        /** What a protocol shows of it. */
        public Shape in(boolean isResp3) {
            return isResp3 ? this : this == PAIRED_MAP ? PAIRS : ARRAY;
        }
    }

    static Reply of(long value) {
        return new Int(value);
    }

    static Reply of(boolean value) {
        return new Int(value ? 1 : 0);
    }

    static Reply of(@Nullable Bytes bytes) {
        return bytes == null ? NIL : new Bulk(bytes);
    }

    static Reply text(String text) {
        return new Bulk(Bytes.utf8(text));
    }

    static Reply array(List<Reply> items) {
        return new Items(Shape.ARRAY, items);
    }

    /** About how much memory a reply holds. */
    static long weightBytes(Reply reply) {
        return 32L
                + switch (reply) {
                    case Bulk(Bytes bytes) -> bytes.length();
                    case Items(Shape _, List<Reply> items) -> weightBytes(items);
                    case Status _, Failed _, Int _, Real _, Nil _ -> 0;
                };
    }

    private static long weightBytes(List<Reply> items) {
        long bytes = 0;
        for (int index = 0; index < items.size(); index++) {
            bytes += weightBytes(items.get(index));
        }
        return bytes;
    }
}
