package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import java.util.ArrayList;
import java.util.List;

/** The replies of several commands, bounded in bytes. One that finds no room becomes an error. */
public final class Replies {

    private static final long MAX_BYTES = 32 << 20;
    private static final long SMALL_BYTES = 128;
    private static final Reply TOO_LARGE = new Reply.Failed(
            "ERR the command has run, but the replies are larger than 32 MiB together; ask for less at once");

    private final List<Reply> replies = new ArrayList<>();
    private long heldBytes;

    /** A reply that stands alone. */
    static Reply bounded(Reply reply) {
        return Reply.weightBytes(reply) <= MAX_BYTES ? reply : TOO_LARGE;
    }

    public void add(Reply reply) {
        long bytes = Reply.weightBytes(reply);
        boolean fits = bytes <= SMALL_BYTES || heldBytes + bytes <= MAX_BYTES;
        heldBytes += fits ? bytes : 0;
        replies.add(fits ? reply : TOO_LARGE);
    }

    public int size() {
        return replies.size();
    }

    public List<Reply> list() {
        return replies;
    }
}
