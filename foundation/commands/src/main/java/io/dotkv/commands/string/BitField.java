package io.dotkv.commands.string;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.math.BigInteger;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** An integer of 1 to 64 bits at any bit offset of a string, with its highest bit first. */
record BitField(boolean isSigned, int bits, long offset) {

    private static final Pattern TYPE = Pattern.compile("[iu](?:[1-9]|[1-5][0-9]|6[0-3])|i64");

    /** What becomes of a number that does not fit. */
    enum Overflow {
        WRAP,
        SAT,
        FAIL;

        static Overflow parse(Bytes word) {
            return switch (Argument.option(word)) {
                case "wrap" -> WRAP;
                case "sat" -> SAT;
                case "fail" -> FAIL;
                default -> throw new CommandException("ERR Invalid OVERFLOW type specified");
            };
        }
    }

    /** @param offset a number of bits, or {@code #n} for n times the width of the field */
    static BitField parse(Bytes type, Bytes offset) {
        String name = Argument.shown(type);
        CommandException.unless(
                TYPE.matcher(name).matches(),
                "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
        int bits = Integer.parseInt(name.substring(1));
        String place = Argument.shown(offset);
        Bytes inBits = place.startsWith("#")
                ? Argument.of(bits * SubstringVerbs.bitOffset(Bytes.utf8(place.substring(1))))
                : offset;
        return new BitField(name.charAt(0) == 'i', bits, SubstringVerbs.bitOffset(inBits));
    }

    /** The length of the shortest string that holds the field. */
    long endBytes() {
        return Math.ceilDiv(offset + bits, Byte.SIZE);
    }

    /** Bits beyond the string are 0. */
    long read(byte[] string) {
        long number = 0;
        for (long at = offset; at < offset + bits; at++) {
            number = (number << 1) | Integer.signum(SubstringVerbs.byteAt(string, at) & SubstringVerbs.maskOf(at));
        }
        return wrapped(number);
    }

    void write(byte[] string, long number) {
        long flipped = number ^ read(string);
        for (long at = offset + bits - 1; at >= offset; at--, flipped >>>= 1) {
            string[(int) (at / Byte.SIZE)] ^= (byte) ((flipped & 1) * SubstringVerbs.maskOf(at));
        }
    }

    /** The value that {@code SET} assigns. For an unsigned field, the 64 bits of the number are read as unsigned. */
    BigInteger assigned(long number) {
        return isSigned ? BigInteger.valueOf(number) : new BigInteger(Long.toUnsignedString(number));
    }

    /** The value to store for a number, after the overflow rule; empty if the field stays unchanged. */
    OptionalLong fitted(BigInteger number, Overflow overflow) {
        long wrapped = wrapped(number.longValue());
        if (overflow == Overflow.WRAP || number.equals(BigInteger.valueOf(wrapped))) {
            return OptionalLong.of(wrapped);
        }
        long least = isSigned ? -1L << (bits - 1) : 0;
        return overflow == Overflow.FAIL
                ? OptionalLong.empty()
                : OptionalLong.of(number.signum() < 0 ? least : wrapped(~least));
    }

    private long wrapped(long number) {
        int unused = Long.SIZE - bits;
        return isSigned ? (number << unused) >> unused : (number << unused) >>> unused;
    }
}
