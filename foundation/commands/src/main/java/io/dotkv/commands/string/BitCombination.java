package io.dotkv.commands.string;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.util.Arrays;
import java.util.function.IntBinaryOperator;

/** The arithmetic of one {@code BITOP}. It takes the sources one by one, so no caller has to hold them all. */
public final class BitCombination {

    private final IntBinaryOperator operator;
    private final boolean inverts;
    private byte[] result = new byte[0];
    private boolean isFirst = true;

    /** @param operation in lower case; an unknown one is a syntax error */
    public BitCombination(String operation) {
        operator = switch (operation) {
            case "and" -> (old, bits) -> old & bits;
            case "or" -> (old, bits) -> old | bits;
            case "xor", "not" -> (old, bits) -> old ^ bits;
            default -> throw CommandException.syntax();
        };
        inverts = operation.equals("not");
    }

    /** The length of the result so far, which is that of the longest source. */
    public int length() {
        return result.length;
    }

    /** Combines a source with the result so far. The shorter of the two counts as followed by zeros. */
    public void add(byte[] source) {
        result = source.length > result.length ? Arrays.copyOf(result, source.length) : result;
        for (int at = 0; at < result.length; at++) {
            int bits = at < source.length ? source[at] : 0;
            result[at] = (byte) (isFirst ? bits : operator.applyAsInt(result[at], bits));
        }
        isFirst = false;
    }

    /** Returns the result. Call this once, after the last source, because {@code NOT} inverts the bytes in place. */
    public Bytes finish() {
        for (int at = 0; inverts && at < result.length; at++) {
            result[at] = (byte) ~result[at];
        }
        return Bytes.wrap(result);
    }
}
