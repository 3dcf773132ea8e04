package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.SlotSet;
import org.jspecify.annotations.Nullable;

/** The hash slots for which this node answers one connection. On the session's scheduler. */
public interface SlotShare {

    /** That of the first Redis port, which answers for all slots. */
    SlotShare WHOLE = new SlotShare() {};

    /** The slots that {@code KEYS}, {@code FLUSHDB}, keyspace notifications and the like cover now. */
    default SlotSet covered() {
        return SlotSet.ALL;
    }

    /** Is called for each {@code SCAN}, and gives the slots of a scan that begins now. */
    default SlotSet scan() {
        return SlotSet.ALL;
    }

    /** Whether {@code PUBSUB} counts only the clients of this node, because its client adds the nodes up. */
    default boolean countsOwnSubscribers() {
        return false;
    }

    /** Is called when a request has changed the functions, which its client may go on to send to the other nodes. */
    default void changedFunctions(Request request) {}

    /** Whether a refused change of functions is such a request, which has taken effect at another node. True once. */
    default boolean takeRepeat(Request request) {
        return false;
    }

    /** Gives the error that sends a valid request to another node. After null, the request is run or queued here. */
    default Reply.@Nullable Failed admit(Session session, CommandSpec command, Request request) {
        return null;
    }
}
