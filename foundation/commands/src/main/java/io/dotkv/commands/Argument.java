package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Locale;
import java.util.OptionalLong;

/** Reads the words of a command as Valkey does. What cannot be read is a {@link CommandException} with its text. */
public final class Argument {

    public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";

    private static final int MAX_OPTION_BYTES = 128;
    private static final int MAX_INTEGER_BYTES = 20;

    private Argument() {}

    /** A word in lower case, to compare with the names of options. A very long one is cut. */
    public static String option(Bytes word) {
        return shown(word).toLowerCase(Locale.ROOT);
    }

    /** The start of a word, for the one line of an error. */
    public static String shown(Bytes word) {
        return new String(word.array(), 0, Math.min(word.length(), MAX_OPTION_BYTES), StandardCharsets.US_ASCII)
                .replace('\r', ' ')
                .replace('\n', ' ');
    }

    /** The word that an option needs after it. */
    public static Bytes next(Iterator<Bytes> words) {
        if (!words.hasNext()) {
            throw CommandException.syntax();
        }
        return words.next();
    }

    public static Bytes of(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    /** The integer that is written exactly so: without a plus, spaces or leading zeros. */
    public static OptionalLong asInteger(Bytes word) {
        byte[] bytes = word.array();
        if (bytes.length == 0 || bytes.length > MAX_INTEGER_BYTES) {
            return OptionalLong.empty();
        }
        int first = bytes[0] == '-' ? 1 : 0;
        if (first == bytes.length || (bytes[first] == '0' && bytes.length > 1)) {
            return OptionalLong.empty();
        }
        long negated = 0;
        for (int at = first; at < bytes.length; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
                return OptionalLong.empty();
            }
            negated = negated * 10 - digit;
        }
        if (first == 1) {
            return OptionalLong.of(negated);
        }
        return negated == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(-negated);
    }

    public static long integer(Bytes word) {
        return integer(word, Long.MIN_VALUE, NOT_AN_INTEGER);
    }

    /** An integer with a lower bound, or else this error. */
    public static long integer(Bytes word, long least, String error) {
        OptionalLong number = asInteger(word);
        if (number.isEmpty() || number.getAsLong() < least) {
            throw new CommandException(error);
        }
        return number.getAsLong();
    }

    /** An integer that is not negative. */
    public static long count(Bytes word) {
        return integer(word, 0, "ERR value is out of range, must be positive");
    }

    /** An integer whose sign can be changed. */
    public static long signedCount(Bytes word) {
        long number = integer(word);
        if (number == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE);
        }
        return number;
    }

    /** The cursor of a scan, an unsigned number. */
    public static long cursor(Bytes word) {
        try {
            return Long.parseUnsignedLong(shown(word));
        } catch (NumberFormatException _) {
            throw new CommandException("ERR invalid cursor");
        }
    }
}
