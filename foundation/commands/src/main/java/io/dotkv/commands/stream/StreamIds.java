package io.dotkv.commands.stream;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Slot;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import org.jspecify.annotations.Nullable;

/** Reads the ids of stream entries as Valkey does, and chooses new ones. */
public final class StreamIds {

    private static final String INVALID = "ERR Invalid stream ID specified as stream command argument";
    private static final String EXHAUSTED =
            "ERR The stream has exhausted the last possible ID, unable to add more items";
    private static final String TOO_SMALL =
            "ERR The ID specified in XADD is equal or smaller than the target stream top item";
    private static final int MAX_BYTES = 127;

    /** The sequence part of a generated id is the {@link Slot#writerOf} number of its actor plus a multiple of this. */
    private static final long STRIDE = 1L << 40;

    /** Generated sequence numbers stay below this bound, so that Lua and JavaScript compute exactly with them. */
    private static final long SEQUENCE_BOUND = 1L << 53;

    private StreamIds() {}

    /** Reads {@code 5-1}, or {@code 5} for {@code 5-0}. */
    public static StreamId exact(Bytes word) {
        return required(textOf(word), 0);
    }

    /** As {@link #exact}, but null for any other word. */
    public static @Nullable StreamId ifExact(Bytes word) {
        return parse(textOf(word), 0);
    }

    /** Reads an id, or {@code -} and {@code +} for the lowest and the highest id. */
    static StreamId bound(Bytes word, long missingSequence) {
        return is(word, '-') ? StreamId.ZERO : is(word, '+') ? StreamId.MAX : required(textOf(word), missingSequence);
    }

    /** The lowest id of an interval. A parenthesis excludes the id after it. */
    static StreamId first(Bytes word) {
        if (!textOf(word).startsWith("(")) {
            return bound(word, 0);
        }
        StreamId excluded = required(textOf(word).substring(1), 0);
        CommandException.unless(!excluded.equals(StreamId.MAX), "ERR invalid start ID for the interval");
        return excluded.next();
    }

    /** The highest id of an interval. */
    static StreamId last(Bytes word) {
        if (!textOf(word).startsWith("(")) {
            return bound(word, -1);
        }
        StreamId excluded = required(textOf(word).substring(1), -1);
        CommandException.unless(!excluded.equals(StreamId.ZERO), "ERR invalid end ID for the interval");
        return excluded.previous();
    }

    static boolean is(Bytes word, char sign) {
        return word.length() == 1 && word.array()[0] == sign;
    }

    /** The id that a client has given to {@code XADD}. {@code isSequenceOpen} is true for the form {@code 5-*}. */
    record Requested(StreamId id, boolean isSequenceOpen) {

        static Requested of(Bytes word) {
            String text = textOf(word);
            boolean isOpen = text.endsWith("-*");
            return new Requested(required(isOpen ? text.substring(0, text.length() - 1) + "0" : text, 0), isOpen);
        }

        StreamId above(StreamId last) {
            CommandException.unless(!last.equals(StreamId.MAX), EXHAUSTED);
            StreamId chosen = isSequenceOpen && id.millis() == last.millis()
                    ? new StreamId(id.millis(), last.sequence() + 1)
                    : id;
            CommandException.unless(chosen.isAbove(last), TOO_SMALL);
            return chosen;
        }
    }

    /**
     * The id for {@code XADD *}: the least id that this writer may generate above {@code last}, and not before the
     * present time. A <i>writer</i> is the {@linkplain Slot#writerOf number} of an actor. Two writers never generate
     * the same id, whatever their wall clocks say. Writer 0 means that the key has no concurrent writers, and generates
     * the same ids as Redis.
     */
    static StreamId automatic(StreamId last, long nowMillis, long writer) {
        CommandException.unless(!last.equals(StreamId.MAX), EXHAUSTED);
        StreamId least = last.next().max(new StreamId(nowMillis, 0));
        if (writer == 0) {
            return least;
        }

        CommandException.unless(
                writer > 0 && writer < STRIDE,
                "ERR the replica cannot choose ids: its node number or its number of starts is too high");
        if (Long.compareUnsigned(least.sequence(), SEQUENCE_BOUND - STRIDE + writer) <= 0) {
            return new StreamId(least.millis(), least.sequence() + Math.floorMod(writer - least.sequence(), STRIDE));
        }
        CommandException.unless(least.millis() != -1, EXHAUSTED);
        return new StreamId(least.millis() + 1, writer);
    }

    /** The writer that has generated an id; 0 if no writer can have generated it, as for the sequence number 0. */
    static long writerOf(StreamId id) {
        long writer = id.sequence() % STRIDE;
        return id.sequence() > 0 && id.sequence() < SEQUENCE_BOUND && Slot.nodeOf(writer) > 0 ? writer : 0;
    }

    private static String textOf(Bytes word) {
        return word.length() > MAX_BYTES ? "" : Argument.shown(word);
    }

    private static StreamId required(String text, long missingSequence) {
        StreamId id = parse(text, missingSequence);
        if (id == null) {
            throw new CommandException(INVALID);
        }
        return id;
    }

    private static @Nullable StreamId parse(String text, long missingSequence) {
        int dash = text.indexOf('-');
        try {
            return dash < 0
                    ? new StreamId(number(text), missingSequence)
                    : new StreamId(number(text.substring(0, dash)), number(text.substring(dash + 1)));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static long number(String digits) {
        return Long.parseUnsignedLong(digits.stripLeading());
    }
}
