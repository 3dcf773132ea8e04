package io.dotkv.cli.collections;

import io.dotkv.cli.api.DisplayText;
import java.math.BigDecimal;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Scores in arguments and in answers. */
public final class ScoreText implements ITypeConverter<Double> {

    @Override
    public Double convert(String text) {
        return parse(text);
    }

    static double parse(String text) {
        try {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "inf", "+inf", "infinity" -> Double.POSITIVE_INFINITY;
                case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
                default -> new BigDecimal(text).doubleValue();
            };
        } catch (NumberFormatException e) {
            throw new TypeConversionException(
                    "'" + DisplayText.line(text) + "' is no score; write a number such as 7 or -2.5, inf or -inf");
        }
    }

    /** A whole number without a fraction, and an infinite one as text, as in the JSON of the API. */
    static Object shown(double score) {
        if (Double.isInfinite(score)) {
            return Double.toString(score);
        }
        if (score == Math.rint(score) && Math.abs(score) < 0x1p53) {
            return (long) score;
        }
        return score;
    }
}
