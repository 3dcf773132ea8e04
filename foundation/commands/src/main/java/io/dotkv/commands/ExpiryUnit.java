package io.dotkv.commands;

import io.dotkv.kernel.Bytes;

/** The four ways to say when a key expires, by the names of the options of {@code SET}. */
public enum ExpiryUnit {
    EX(1_000, true),
    PX(1, true),
    EXAT(1_000, false),
    PXAT(1, false);

    private final long unitMillis;
    private final boolean isRelative;

    ExpiryUnit(long unitMillis, boolean isRelative) {
        this.unitMillis = unitMillis;
        this.isRelative = isRelative;
    }

    /** The time that an amount of this unit means, in milliseconds since 1970. */
    public long millisOf(long amount, long nowMillis, String verb) {
        try {
            return Math.addExact(Math.multiplyExact(amount, unitMillis), isRelative ? nowMillis : 0);
        } catch (ArithmeticException _) {
            throw invalid(verb);
        }
    }

    /** As {@link #millisOf}, for an amount that must be positive. */
    public long millisOfPositive(Bytes word, long nowMillis, String verb) {
        long amount = Argument.integer(word);
        if (amount <= 0) {
            throw invalid(verb);
        }
        return millisOf(amount, nowMillis, verb);
    }

    /** As {@link #millisOf}, for an amount that must not be negative. */
    public long millisOfCount(Bytes word, long nowMillis, String verb) {
        long amount = Argument.integer(word);
        if (amount < 0) {
            throw invalid(verb);
        }
        return millisOf(amount, nowMillis, verb);
    }

    /** Converts a time in milliseconds since 1970 to the nearest amount of this unit, as {@code TTL} reports it. */
    public long amountOf(long millis, long nowMillis) {
        long exact = isRelative ? Math.max(0, millis - nowMillis) : millis;
        return Long.divideUnsigned(exact + unitMillis / 2, unitMillis);
    }

    private static CommandException invalid(String verb) {
        return new CommandException("ERR invalid expire time in '" + verb + "' command");
    }
}
