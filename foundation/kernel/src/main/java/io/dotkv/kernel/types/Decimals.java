package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The numbers to which decimal increments add up. Sums are exact, so they do not depend on the order of the shares.
 * The bounds here lie so far below those of a share that no number of increments overflows a share.
 */
public final class Decimals {

    /** Before the point, and after it. */
    private static final int MAX_DIGITS = 400;

    private Decimals() {}

    /** What an increment adds to make one text of another; null if either is no number within the bounds. */
    public static @Nullable BigDecimal difference(@Nullable Bytes old, Bytes result) {
        BigDecimal before = parse(old);
        BigDecimal after = parse(result);
        return before == null || after == null ? null : after.subtract(before);
    }

    /** An absent text is 0. Null if the text is no number within the bounds. */
    static @Nullable BigDecimal parse(@Nullable Bytes text) {
        if (text == null) {
            return BigDecimal.ZERO;
        } else if (text.length() > 2 * MAX_DIGITS) {
            return null;
        }
        try {
            BigDecimal number = new BigDecimal(new String(text.array(), StandardCharsets.US_ASCII));
            return number.scale() <= MAX_DIGITS && (long) number.precision() - number.scale() <= MAX_DIGITS
                    ? number
                    : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    static Bytes format(BigDecimal number) {
        return Bytes.utf8(number.stripTrailingZeros().toPlainString());
    }
}
