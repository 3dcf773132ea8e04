/**
 * The files of a Redis. {@code RedisFiles} finds them, and walks a snapshot and the log of commands that follows it.
 * {@code LogSurvey} notes which keys the log changes. {@code LogReplay} runs the commands on those keys in memory, some
 * keys at a time, and gives what the keys hold at the end.
 */
@NullMarked
package io.dotkv.transfer.aof;

import org.jspecify.annotations.NullMarked;
