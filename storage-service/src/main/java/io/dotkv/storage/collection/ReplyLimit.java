package io.dotkv.storage.collection;

import io.dotkv.commands.Reply;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Refusal;

/** Keeps the replies of one call within the memory that its caller has reserved. One thread at a time. */
public final class ReplyLimit {

    /** No further command of a call begins once its replies, or its replies and changes, have this many bytes. */
    public static final long ANSWER_BYTES = 1 << 20;

    private final long maxBytes;
    private long bytes;

    /** The reply of a command is larger than the limit. The command has changed nothing. */
    public static final class ExceededException extends RuntimeException {
        private final long neededBytes;

        private ExceededException(long neededBytes) {
            super(null, null, false, false);
            this.neededBytes = neededBytes;
        }

        public Refusal refusal(long placement) {
            return new Refusal(
                    Refusal.Reason.OVERLOADED,
                    placement,
                    "its reply has no room",
                    Refusal.Cause.REPLY_TOO_LARGE,
                    neededBytes);
        }
    }

    public ReplyLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Checks the reply of a command before its change is made. */
    static void require(Reply reply, long maxBytes) {
        long bytes = Reply.weightBytes(reply);
        if (bytes > maxBytes) {
            throw new ExceededException(bytes);
        }
    }

    /** Counts the reply of a read, unless it is larger than the limit. */
    public boolean tryAdd(Execution read) {
        long more = read.replyBytes();
        bytes += more > maxBytes ? 0 : more;
        return more <= maxBytes;
    }

    public void add(Execution execution) {
        bytes += execution.replyBytes();
    }

    /** The size of the replies so far. */
    public long bytes() {
        return bytes;
    }

    /** Whether no further command may begin. */
    public boolean isReached() {
        return bytes >= Math.min(ANSWER_BYTES, maxBytes);
    }
}
