package io.dotkv.cluster.membership;

/**
 * The time of an event, passed to core code with it.
 *
 * @param nanos monotonic time
 * @param wallMillis wall time, only to tell people
 */
public record Now(long nanos, long wallMillis) {}
