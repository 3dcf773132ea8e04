package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a command, in the types of RESP3. Each type also has a form in RESP2. */
public sealed interface Reply {

    Reply OK = new Status("OK");

    /** The error for a command that would add data to a database beyond its limit. */
    Failed OOM = new Failed("OOM command not allowed when used memory > 'maxmemory'.");

    Reply NIL = new Nil(false);
    Reply NIL_ARRAY = new Nil(true);

    record Status(String text) implements Reply {}

    /**
     * An error.
     *
     * @param text begins with a code, such as {@code ERR} or {@code WRONGTYPE}
     * @param cause why the command has failed, which decides what the node does next. A script can make up any text, so
     *     the text is only for the client
     */
    record Failed(String text, Cause cause) implements Reply {
        private static final String NOT_APPLIED_CODE = "TRYAGAIN";
        private static final String UNKNOWN_CODE = "UNKNOWN";

        /** An error that the command itself has caused. */
        public Failed(String text) {
            this(text, Cause.COMMAND);
        }

        public static Failed notApplied(String sentence) {
            return new Failed(NOT_APPLIED_CODE + " " + sentence, Cause.NOT_APPLIED);
        }

        public static Failed unknown(String sentence) {
            return new Failed(UNKNOWN_CODE + " " + sentence, Cause.UNKNOWN);
        }

        /**
         * Restores an error and its cause from the text alone, after it has passed through a connection or a Lua
         * script.
         */
        public static Failed decode(String text) {
            if (text.startsWith(NOT_APPLIED_CODE)) {
                return new Failed(text, Cause.NOT_APPLIED);
            } else if (text.startsWith(UNKNOWN_CODE)) {
                return new Failed(text, Cause.UNKNOWN);
            }
            return new Failed(text, Allowance.isRefusal(text) ? Cause.TOO_LONG : Cause.COMMAND);
        }

        /** The text without its code. */
        public String sentence() {
            return text.substring(text.indexOf(' ') + 1);
        }
    }

    enum Cause {
        /** The command or script is wrong, or does not fit the value of its key. */
        COMMAND,
        /**
         * The command would return, change or search more than its {@link Allowance}, the limit for one command that
         * runs in one piece. It has changed nothing.
         */
        TOO_LONG,
        /** A fault has kept the command from changing anything, and it can be sent again. */
        NOT_APPLIED,
        /** After a fault, the write may have taken effect, or may take effect later. */
        UNKNOWN
    }

    static boolean hasCause(Reply reply, Cause cause) {
        return reply instanceof Failed failed && failed.cause == cause;
    }

    /** Whether a reply is an error that a fault of the cluster has caused. */
    static boolean isFault(Reply reply) {
        return hasCause(reply, Cause.NOT_APPLIED) || hasCause(reply, Cause.UNKNOWN);
    }

    record Int(long value) implements Reply {}

    /** A floating-point number. RESP2 shows it as a bulk string. */
    record Real(double value) implements Reply {}

    record Bulk(Bytes bytes) implements Reply {}

    /** @param isArray whether RESP2 shows this nil as a null array, instead of a null bulk string */
    record Nil(boolean isArray) implements Reply {}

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
        /** Keys and values in turn. It is a map in RESP3, and is the only shape that is {@link #PAIRS} in RESP2. */
        PAIRED_MAP;

        /** The shape that RESP3 or RESP2 shows for this one. */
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
                    case Items(Shape _, PackedItems packed) -> packed.sizeBytes();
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
