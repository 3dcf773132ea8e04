/**
 * The payloads of {@code DUMP} and {@code RESTORE}: one value in the RDB encoding of Redis. {@link
 * io.dotkv.redis.rdb.DumpedValue} converts between a payload and elements, within a {@link
 * io.dotkv.redis.rdb.PayloadBudget}.
 */
@NullMarked
package io.dotkv.redis.rdb;

import org.jspecify.annotations.NullMarked;
