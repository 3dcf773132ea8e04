package io.dotkv.redis.program;

import io.dotkv.replication.api.CommitMode;

/**
 * How a program runs.
 *
 * @param takesCommonLatch whether the program waits for the {@link CommonLatch} before its first latch
 * @param expectsDeadlock whether a deadlock has occurred recently. If so, the program checks for a deadlock often
 *     instead of rarely while it waits for the latches of the keys that it names
 * @param instantMillis the wall time at which all commands take place, if the program runs inside a transaction that
 *     has fixed this time; otherwise 0
 */
public record RunTerms(CommitMode mode, boolean takesCommonLatch, boolean expectsDeadlock, long instantMillis) {}
