package io.dotkv.redis.database;

import io.dotkv.commands.Slot;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.StagedWrites;

/**
 * How commands run.
 *
 * @param level of the available databases
 * @param timeoutNanos of each operation on the client API
 * @param maxValueBytes of a string in one row, and of each value in the strict database
 * @param spillWrites a program spills at so many writes at the latest. Only simulations choose less than the default
 */
public record DatabaseSettings(
        Consistency level,
        long timeoutNanos,
        int maxValueBytes,
        ClientMemory memory,
        AgreedSettings agreed,
        int spillWrites) {

    private static final long LEAST_REPLY_BYTES = 32 << 20;
    private static final long LEAST_LATCHED_BYTES = 16 << 20;

    public DatabaseSettings(
            Consistency level, long timeoutNanos, int maxValueBytes, ClientMemory memory, AgreedSettings agreed) {
        this(level, timeoutNanos, maxValueBytes, memory, agreed, StagedWrites.MAX_ATOMIC_WRITES);
    }

    public DatabaseSettings(Consistency level, long timeoutNanos, int maxValueBytes, long roomBytes) {
        this(level, timeoutNanos, maxValueBytes, new ClientMemory(roomBytes, roomBytes), AgreedSettings.DEFAULT);
    }

    public DatabaseSettings spillingAt(int writes) {
        return new DatabaseSettings(level, timeoutNanos, maxValueBytes, memory, agreed, writes);
    }

    /** The most memory of the replies to one command or transaction. It leaves other clients a part of the room. */
    long maxReplyBytes() {
        return Math.max(LEAST_REPLY_BYTES, memory.replies().maxBytes() / 3 * 2);
    }

    /** The most memory of the keys that one program latches. */
    long maxLatchedBytes() {
        return Math.max(LEAST_LATCHED_BYTES, memory.replies().maxBytes() / 3);
    }

    /** The longest string or element that a command writes. */
    public int maxCarriedBytes(boolean isStrict) {
        return isStrict ? maxValueBytes : Slot.maxSetBytes(maxValueBytes);
    }
}
