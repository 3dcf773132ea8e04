/** {@code MULTI}, {@code EXEC} and {@code WATCH}. A transaction is a program of the requests that were queued. */
@NullMarked
package io.dotkv.redis.transaction;

import org.jspecify.annotations.NullMarked;
