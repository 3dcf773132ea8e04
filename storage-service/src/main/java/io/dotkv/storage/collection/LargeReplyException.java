package io.dotkv.storage.collection;

import io.dotkv.commands.Reply;
import io.dotkv.storage.api.Refusal;

/** The caller of a command has not reserved the memory for its reply. The command has changed nothing. */
public final class LargeReplyException extends RuntimeException {
    private final long neededBytes;

    private LargeReplyException(long neededBytes) {
        super(null, null, false, false);
        this.neededBytes = neededBytes;
    }

    static void unlessFits(Reply reply, long maxBytes) {
        long bytes = Reply.weightBytes(reply);
        if (bytes > maxBytes) {
            throw new LargeReplyException(bytes);
        }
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
