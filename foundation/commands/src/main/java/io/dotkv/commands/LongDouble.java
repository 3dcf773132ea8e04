package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of {@code INCRBYFLOAT}: binary floating point with 64 significant bits, the {@code long double} of
 * x86-64. At this precision, 0.1 and 0.2 add up to 0.3 in 17 decimals, as they do in Valkey.
 *
 * @param exact the value; null for an infinity
 */
public record LongDouble(@Nullable BigDecimal exact) {

    public static final LongDouble ZERO = new LongDouble(BigDecimal.ZERO);

    private static final int BITS = 64;
    private static final int MAX_BINARY_EXPONENT = 16_384;
    private static final int MAX_DECIMAL_EXPONENT = 4_950;
    private static final int DECIMALS = 17;

    public static LongDouble parse(Bytes word, String error) {
        String text = Doubles.textOf(word);
        if (Doubles.INFINITY.matcher(text).matches()) {
            return new LongDouble(null);
        }
        if (!Doubles.DECIMAL.matcher(text).matches()) {
            throw new CommandException(error);
        }
        if (Doubles.ZERO.matcher(text).matches()) {
            return ZERO;
        }
        BigDecimal written;
        try {
            written = new BigDecimal(text);
        } catch (NumberFormatException _) {
            throw new CommandException(error);
        }
        boolean isInRange = Math.abs((long) written.precision() - written.scale()) <= MAX_DECIMAL_EXPONENT;
        BigDecimal rounded = isInRange ? nearest(written) : null;
        if (rounded == null) {
            throw new CommandException(error);
        }
        return new LongDouble(rounded);
    }

    /** The sum as text, without an exponent and without zeros at the end. */
    public Bytes plus(LongDouble other) {
        BigDecimal sum = exact == null || other.exact == null ? null : nearest(exact.add(other.exact));
        if (sum == null) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        String text = sum.setScale(DECIMALS, RoundingMode.HALF_EVEN).toPlainString();
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return Bytes.utf8(text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end));
    }

    /** Rounds to 64 significant bits, ties to even. Null if the result is too large for a {@code long double}. */
    private static @Nullable BigDecimal nearest(BigDecimal value) {
        BigInteger numerator = value.unscaledValue().abs().multiply(BigInteger.TEN.pow(Math.max(0, -value.scale())));
        BigInteger denominator = BigInteger.TEN.pow(Math.max(0, value.scale()));
        int shift = BITS - numerator.bitLength() + denominator.bitLength();
        if (numerator
                        .shiftLeft(Math.max(0, shift))
                        .divide(denominator.shiftLeft(Math.max(0, -shift)))
                        .bitLength()
                > BITS) {
            shift--;
        }
        BigDecimal unit = shift > 0
                ? new BigDecimal(BigInteger.valueOf(5).pow(shift), shift)
                : new BigDecimal(BigInteger.ONE.shiftLeft(-shift));
        BigDecimal significand = value.divide(unit, 0, RoundingMode.HALF_EVEN);
        return significand.unscaledValue().abs().bitLength() - shift > MAX_BINARY_EXPONENT
                ? null
                : significand.multiply(unit);
    }
}
