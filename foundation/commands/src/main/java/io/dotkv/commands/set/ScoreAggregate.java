package io.dotkv.commands.set;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import org.jspecify.annotations.Nullable;

/** How a union or an intersection of sorted sets makes one score of the scores that a member has in its sources. */
public enum ScoreAggregate {
    SUM,
    MIN,
    MAX;

    /** @param name the word after {@code AGGREGATE}, in lower case; an unknown one is a syntax error */
    public static ScoreAggregate named(String name) {
        return switch (name) {
            case "sum" -> SUM;
            case "min" -> MIN;
            case "max" -> MAX;
            default -> throw CommandException.syntax();
        };
    }

    /** The score of a member times the weight of its source. A member of a set has the score 1. */
    public static double weighted(@Nullable Kind source, Element member, double weight) {
        return orZero(weight * (source == Kind.SET ? 1 : member.score()));
    }

    /** Takes one more score into the result so far. Unlike {@link Math#min}, MIN and MAX ignore NaN, as Valkey does. */
    public double combine(double before, double score) {
        return switch (this) {
            case SUM -> orZero(before + score);
            case MIN -> score < before ? score : before;
            case MAX -> score > before ? score : before;
        };
    }

    /** Infinity times zero, and the sum of both infinities, count as 0, because NaN is no score. */
    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
