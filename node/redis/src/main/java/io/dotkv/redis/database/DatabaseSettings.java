package io.dotkv.redis.database;

import io.dotkv.replication.api.Consistency;

/**
 * How commands run.
 *
 * @param level of the available databases
 * @param timeoutNanos of each operation on the client API
 * @param maxValueBytes of a string, a field's value or a list element
 * @param roomBytes the memory for requests, running transactions and intermediate results
 */
public record DatabaseSettings(
        Consistency level, long timeoutNanos, int maxValueBytes, long roomBytes, AgreedSettings agreed) {
    public DatabaseSettings(Consistency level, long timeoutNanos, int maxValueBytes, long roomBytes) {
        this(level, timeoutNanos, maxValueBytes, roomBytes, AgreedSettings.DEFAULT);
    }

    /** The most memory of the replies to one command or transaction. It leaves other clients a part of the room. */
    long maxReplyBytes() {
        return Math.max(Replies.UNCOUNTED_BYTES, roomBytes / 3 * 2);
    }
}
