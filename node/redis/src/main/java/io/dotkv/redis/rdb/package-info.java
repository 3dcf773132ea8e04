/** The bounds of the payloads of {@code DUMP} and {@code RESTORE}, whose encoding is in the module of commands. */
@NullMarked
package io.dotkv.redis.rdb;

import org.jspecify.annotations.NullMarked;
