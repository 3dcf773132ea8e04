package io.dotkv.commands.set;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Range;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code ZRANGE} and of its older forms, such as {@code ZRANGEBYSCORE}.
 *
 * @param limit the most members to return; negative for no limit
 */
public record MemberQuery(By by, boolean isReverse, boolean hasScores, long offset, long limit) {

    public enum By {
        INDEX,
        SCORE,
        NAME
    }

    /**
     * @param fixed the type of bounds that an older form implies, or null for {@code ZRANGE}. An older form accepts no
     * {@code BYSCORE}, {@code BYLEX} or {@code REV}
     */
    public static MemberQuery parse(Iterator<Bytes> words, @Nullable By fixed, boolean isReverseForm) {
        By by = fixed;
        boolean isReverse = isReverseForm;
        boolean hasScores = false;
        long offset = 0;
        long limit = -1;
        while (words.hasNext()) {
            String option = Argument.option(words.next());
            if (option.equals("withscores")) {
                hasScores = true;
            } else if (option.equals("limit")) {
                Bytes first = Argument.next(words);
                Bytes second = Argument.next(words);
                offset = Argument.integer(first);
                limit = Argument.integer(second);
            } else if (option.equals("rev") && fixed == null && !isReverse) {
                isReverse = true;
            } else if (by == null && (option.equals("byscore") || option.equals("bylex"))) {
                by = option.equals("byscore") ? By.SCORE : By.NAME;
            } else {
                throw CommandException.syntax();
            }
        }
        return new MemberQuery(by == null ? By.INDEX : by, isReverse, hasScores, offset, limit);
    }

    public MemberQuery {
        CommandException.unless(
                by != By.INDEX || limit == -1,
                "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        CommandException.unless(
                by != By.NAME || !hasScores, "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    }

    /** The members from one bound to the other, in the direction of the query. */
    List<Element> members(Bytes start, Bytes stop, Slot slot) {
        if (by == By.INDEX) {
            long first = Argument.integer(start);
            long last = Argument.integer(stop);
            SlotElements sorted = ScoreVerbs.sorted(slot);
            return sorted.slice(IndexRange.of(first, last, sorted.size()), isReverse);
        }
        Bytes min = isReverse ? stop : start;
        Bytes max = isReverse ? start : stop;
        MemberBounds bounds = by == By.SCORE ? MemberBounds.byScore(min, max) : MemberBounds.byName(min, max);
        SlotElements sorted = ScoreVerbs.sorted(slot);
        Range range = bounds.in(sorted);
        return range == null || offset < 0
                ? List.of()
                : SlotElements.take(sorted.walk(range, isReverse, offset), limit < 0 ? Long.MAX_VALUE : limit);
    }
}
