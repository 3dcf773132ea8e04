package io.dotkv.redis.program;

/**
 * How a program runs.
 *
 * @param isAtomic whether the keys that the program names have one home, so that it begins with one part
 * @param takesCommonLatch whether the program waits for the {@link CommonLatch} before its first latch
 * @param expectsDeadlock whether a deadlock has occurred recently. If so, the program checks for a deadlock often
 *     instead of rarely while it waits for the latches of the keys that it names
 * @param instantMillis the wall time at which all commands take place, if the program runs inside a transaction that
 *     has fixed this time; otherwise 0
 * @param maxKeyBytes the most memory of the keys that the commands of the program latch
 */
public record RunTerms(
        boolean isAtomic,
        boolean isScript,
        boolean takesCommonLatch,
        boolean expectsDeadlock,
        long instantMillis,
        long maxKeyBytes) {}
