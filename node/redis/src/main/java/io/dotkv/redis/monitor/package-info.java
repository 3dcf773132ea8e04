/**
 * What a node notes of the commands of its clients: counts and times, the slow ones, and the lines of {@code MONITOR}.
 * The commands that show these are in the package {@code connection}.
 */
@NullMarked
package io.dotkv.redis.monitor;

import org.jspecify.annotations.NullMarked;
