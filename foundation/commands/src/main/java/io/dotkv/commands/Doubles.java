package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Scores as text, read and written as Valkey does. */
public final class Doubles {

    public static final String NOT_A_FLOAT = "ERR value is not a valid float";

    /** The longest text that is read as a number. */
    static final int MAX_BYTES = 5 * 1024 - 1;

    static final Pattern DECIMAL = Pattern.compile("[+-]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");
    static final Pattern INFINITY = Pattern.compile("[+-]?inf(?:inity)?", Pattern.CASE_INSENSITIVE);
    static final Pattern ZERO = Pattern.compile("[+-]?[0.]++(?:[eE].*)?");

    private static final double MAX_PLAIN_INTEGER = 0x1p62;

    private Doubles() {}

    /** The number in a word. Empty if the word is no number, is NaN, or is too large or too small for a double. */
    public static OptionalDouble asDouble(Bytes word) {
        OptionalDouble nearest = nearest(word);
        double number = nearest.orElse(1);
        boolean isLost = (number == 0 && !ZERO.matcher(textOf(word)).matches())
                || (Double.isInfinite(number) && !INFINITY.matcher(textOf(word)).matches());
        return isLost ? OptionalDouble.empty() : nearest;
    }

    /** The double that is nearest to the number in a word, which may be zero or infinite. */
    public static OptionalDouble nearest(Bytes word) {
        OptionalLong integer = Argument.asInteger(word);
        if (integer.isPresent()) {
            return OptionalDouble.of((double) integer.getAsLong());
        }
        String text = textOf(word);
        if (DECIMAL.matcher(text).matches()) {
            return OptionalDouble.of(Double.parseDouble(text));
        }
        return INFINITY.matcher(text).matches()
                ? OptionalDouble.of(text.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY)
                : OptionalDouble.empty();
    }

    public static double parse(Bytes word) {
        return parse(word, NOT_A_FLOAT);
    }

    public static double parse(Bytes word, String error) {
        return asDouble(word).orElseThrow(() -> new CommandException(error));
    }

    /** Empty for a word that is too long to be a number. */
    static String textOf(Bytes word) {
        return word.length() > MAX_BYTES ? "" : new String(word.array(), StandardCharsets.ISO_8859_1);
    }

    /** The shortest text that is read as the same number: {@code 3}, {@code 0.1}, {@code 1e+30}, {@code -inf}. */
    public static String format(double number) {
        if (Double.isNaN(number)) {
            return "nan";
        }
        String sign = Math.copySign(1, number) < 0 ? "-" : "";
        double size = Math.abs(number);
        if (Double.isInfinite(size)) {
            return sign + "inf";
        }
        if (size <= MAX_PLAIN_INTEGER && size == Math.rint(size)) {
            return sign + (long) size;
        }
        BigDecimal shortest = BigDecimal.valueOf(size).stripTrailingZeros();
        int digits = shortest.precision();
        int exponent = digits - shortest.scale() - 1;
        boolean isPlain =
                shortest.scale() <= 0 ? exponent < digits + 7 : shortest.scale() < 7 || Math.abs(exponent) < 4;
        return isPlain
                ? sign + shortest.toPlainString()
                : sign + shortest.scaleByPowerOfTen(-exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
    }
}
