package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import java.util.ArrayList;
import java.util.List;

/** The replies of several commands, bounded in bytes. One that finds no room becomes an error. */
public final class Replies {

    /** Replies beyond this take their memory from the node's room. */
    static final long UNCOUNTED_BYTES = 32 << 20;

    private static final long SMALL_BYTES = 128;

    private final List<Reply> replies = new ArrayList<>();
    private final ByteBudget.Share counted;
    private final long maxBytes;
    private long heldBytes;

    public Replies(Databases databases) {
        this.counted = databases.room().new Share();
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
        boolean fits = bytes <= SMALL_BYTES || hasRoomFor(heldBytes + bytes);
        heldBytes += fits ? bytes : 0;
        replies.add(fits ? reply : tooLarge(maxBytes));
    }

    private boolean hasRoomFor(long bytes) {
        return bytes <= UNCOUNTED_BYTES
                || (bytes <= maxBytes && counted.grow(bytes - UNCOUNTED_BYTES - counted.heldBytes()));
    }

    /** Gives the room back. A user that can fail before it calls {@link #list} must call this. */
    public void release() {
        counted.release();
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
