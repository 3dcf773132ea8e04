package io.dotkv.redis.program;

import io.dotkv.replication.api.CommitMode;

/**
 * How a program runs.
 *
 * @param takesCommonLatch whether the program waits for the {@link CommonLatch} before its first latch
 * @param expectsDeadlock whether the program looks for a deadlock at once while it waits for its groups of keys
 * @param instantMillis the wall time of the transaction of which the program is a step; 0 if it is not part of a
 *     transaction
 */
public record RunTerms(CommitMode mode, boolean takesCommonLatch, boolean expectsDeadlock, long instantMillis) {}
