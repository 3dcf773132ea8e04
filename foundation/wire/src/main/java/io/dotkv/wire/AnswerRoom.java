package io.dotkv.wire;

import io.grpc.Context;

/**
 * The memory that a server has reserved for the answer to one attempt of a write. A handler that needs more changes
 * nothing, notes the size here, and fails. The server then reserves that much, and calls it again. Any thread.
 */
public final class AnswerRoom {

    /** Set while the handler of such a write runs. */
    public static final Context.Key<AnswerRoom> KEY = Context.key("dotkv-answer-room");

    private final long bytes;
    private volatile long neededBytes;

    public AnswerRoom(long bytes) {
        this.bytes = bytes;
    }

    public long bytes() {
        return bytes;
    }

    public void needs(long moreThanReserved) {
        neededBytes = moreThanReserved;
    }

    /** 0 unless the attempt has failed for lack of room. */
    public long neededBytes() {
        return neededBytes;
    }
}
