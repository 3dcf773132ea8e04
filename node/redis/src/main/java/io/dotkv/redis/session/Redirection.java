package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;

/** Can send a client to another node, in place of the error of its command. On the session's scheduler. */
public interface Redirection {
    Redirection NONE = (_, _, _, error) -> error;

    /** The reply that the client gets. */
    Reply insteadOf(Session session, CommandSpec command, Request request, Reply.Failed error);
}
