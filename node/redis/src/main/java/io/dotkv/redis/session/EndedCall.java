package io.dotkv.redis.session;

import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * What the node of a client counts and logs of a command that has run at the home, as part of a program.
 *
 * @param command its name in lower case
 * @param error the code of its error reply; empty without an error
 * @param hits how many keys it has read and found
 * @param misses how many it has read and not found
 * @param slowWords its words as {@code SLOWLOG} shows them; empty unless it was slow
 */
public record EndedCall(String command, long nanos, String error, int hits, int misses, List<Bytes> slowWords) {}
