package io.dotkv.commands.set;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.SlotElements;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The two bounds of a part of a sorted set, which are parsed before the set is read. */
@FunctionalInterface
interface MemberBounds {

    /** The range of the sorted set that the bounds select; null if nothing can lie between the bounds. */
    @Nullable
    Range in(SlotElements sorted);

    /** Bounds such as {@code 1.5}, {@code (1.5} and {@code -inf}. */
    static MemberBounds byScore(Bytes min, Bytes max) {
        double least = scoreIn(min);
        double most = scoreIn(max);
        Bytes from = isOpen(min) ? Scores.above(least) : Scores.encode(least);
        Bytes to = isOpen(max) ? Scores.encode(most) : Scores.above(most);
        boolean isAll =
                least == Double.NEGATIVE_INFINITY && most == Double.POSITIVE_INFINITY && !isOpen(min) && !isOpen(max);
        return _ -> isAll ? Range.ALL : between(from, to);
    }

    /** Bounds such as {@code [a}, {@code (a}, {@code -} and {@code +}. They presume that all scores are equal. */
    static MemberBounds byName(Bytes min, Bytes max) {
        CommandException.unless(isName(min) && isName(max), "ERR min or max not valid string range item");
        return sorted -> {
            Element first = sorted.end(false);
            Element last = sorted.end(true);
            if (first == null || last == null || is(min, '+') || is(max, '-')) {
                return null;
            }
            // A minimum above the name of the last member, or a maximum below that of the first, selects nothing. This
            // check matters if the scores differ, because the range below begins at the score of the first member. If
            // a has the score 1 and b has 2, the minimum [c would otherwise select b.
            if ((!is(min, '-') && afterMark(min).compareTo(last.name()) > 0)
                    || (!is(max, '+') && afterMark(max).compareTo(first.name()) < 0)) {
                return null;
            }
            return between(
                    is(min, '-') ? Bytes.EMPTY : orderOf(first, min, isOpen(min)),
                    is(max, '+') ? null : orderOf(last, max, !isOpen(max)));
        };
    }

    private static @Nullable Range between(Bytes from, @Nullable Bytes to) {
        return to == null || from.compareTo(to) < 0 ? new Range(from, to) : null;
    }

    private static Bytes orderOf(Element scored, Bytes bound, boolean isAbove) {
        Bytes order = new Element(afterMark(bound), scored.rank(), Bytes.EMPTY).order();
        return isAbove ? Range.above(order) : order;
    }

    private static double scoreIn(Bytes bound) {
        Bytes number = isOpen(bound) ? afterMark(bound) : bound;
        return number.isEmpty()
                ? 0
                : Doubles.nearest(number).orElseThrow(() -> new CommandException("ERR min or max is not a float"));
    }

    private static boolean isName(Bytes bound) {
        return is(bound, '-') || is(bound, '+') || isOpen(bound) || (!bound.isEmpty() && bound.array()[0] == '[');
    }

    private static boolean is(Bytes bound, char mark) {
        return bound.length() == 1 && bound.array()[0] == mark;
    }

    private static boolean isOpen(Bytes bound) {
        return !bound.isEmpty() && bound.array()[0] == '(';
    }

    private static Bytes afterMark(Bytes bound) {
        return Bytes.wrap(Arrays.copyOfRange(bound.array(), 1, bound.length()));
    }
}
