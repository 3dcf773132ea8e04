package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import java.util.ArrayList;
import java.util.List;

/** The replies of several commands, bounded in bytes. One that finds no room becomes an error. */
public final class Replies {

    private static final long SMALL_BYTES = 128;

    private final List<Reply> replies = new ArrayList<>();
    private final long maxBytes;
    private long heldBytes;

    public Replies(Databases databases) {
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
        boolean fits = bytes <= SMALL_BYTES || heldBytes + bytes <= maxBytes;
        heldBytes += fits ? bytes : 0;
        replies.add(fits ? reply : tooLarge(maxBytes));
    }

    public int size() {
        return replies.size();
    }

    public List<Reply> list() {
        return replies;
    }
}
