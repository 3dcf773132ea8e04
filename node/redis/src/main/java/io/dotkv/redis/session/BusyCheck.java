package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import org.jspecify.annotations.Nullable;

/** Decides whether a request gets {@code BUSY} because a script has run for too long. Any thread. */
@FunctionalInterface
public interface BusyCheck {

    /** Null if the session may run or queue the request. */
    Reply.@Nullable Failed refusal(Session session, CommandSpec command, Request request);
}
