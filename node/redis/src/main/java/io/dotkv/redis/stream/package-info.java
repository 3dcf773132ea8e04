/**
 * The commands on streams that are no plain verbs. The reads that can wait run in {@code io.dotkv.redis.blocking}.
 */
@NullMarked
package io.dotkv.redis.stream;

import org.jspecify.annotations.NullMarked;
