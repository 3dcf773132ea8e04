package io.dotkv.redis.database;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.ByteBudget;

/** The memory of one reply that the node puts together from many answers. It is a part of the node's room. */
public final class ReplyRoom {

    private final Databases databases;
    private final ByteBudget.Share held;

    public ReplyRoom(Databases databases) {
        this.databases = databases;
        this.held = databases.room().new Share();
    }

    /**
     * Takes what a reply of this size needs beyond what it holds already.
     *
     * @throws CommandException if the reply is too large, or if the node has no room for it now
     */
    public void hold(long replyBytes) {
        long maxBytes = databases.settings().maxReplyBytes();
        CommandException.unless(
                replyBytes <= maxBytes,
                "ERR the reply needs more than the " + (maxBytes >> 20)
                        + " MiB that this node has for one: ask for less at once, or raise --memory-mib");
        if (!held.grow(replyBytes - held.heldBytes())) {
            throw Errors.noRoom("reply", replyBytes, databases.room());
        }
    }

    public void release() {
        held.release();
    }
}
