package io.dotkv.redis.program;

import io.dotkv.replication.api.CommitMode;

/**
 * How a program runs.
 *
 * @param takesCommonLatch whether it waits for the {@link CommonLatch} before its first latch
 * @param expectsDeadlock whether it looks for a deadlock at once while it waits for its groups
 * @param instantMillis the wall time of the transaction of which it is a step; 0 if it stands alone
 */
public record RunTerms(CommitMode mode, boolean takesCommonLatch, boolean expectsDeadlock, long instantMillis) {}
