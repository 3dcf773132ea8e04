package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import java.util.ArrayList;
import java.util.List;

/** The replies of several commands, which a request keeps in its room. One beyond the limit becomes an error. */
public final class Replies {

    private static final long SMALL_BYTES = 128;

    private final List<Reply> replies = new ArrayList<>();
    private final ReplyRoom.Hold hold;
    private final long maxBytes;

    public Replies(Databases databases, Requester caller) {
        this.hold = caller.room().hold();
        this.maxBytes = databases.settings().maxReplyBytes();
    }

    /** A reply that stands alone. */
    static Reply bounded(Reply reply, Databases databases) {
        long maxBytes = databases.settings().maxReplyBytes();
        return Reply.weightBytes(reply) <= maxBytes ? reply : tooLarge(maxBytes);
    }

    private static Reply tooLarge(long maxBytes) {
        return new Reply.Failed("ERR the command has run, but the replies are larger than " + (maxBytes >> 20)
                + " MiB together; ask for less at once, or raise --memory-mib");
    }

    public void add(Reply reply) {
        long bytes = Reply.weightBytes(reply);
        boolean fits = bytes <= SMALL_BYTES || hold.bytes() + bytes <= maxBytes;
        hold.resize(hold.bytes() + (fits ? bytes : 0));
        replies.add(fits ? reply : tooLarge(maxBytes));
    }

    /** Ends the hold. A user that can fail before it calls {@link #list} must call this. */
    public void release() {
        hold.close();
    }

    public int size() {
        return replies.size();
    }

    /** Ends the collecting. */
    public List<Reply> list() {
        release();
        return replies;
    }
}
