package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import org.jspecify.annotations.Nullable;

/** Takes the requests of a session in place of their handlers, as between {@code MULTI} and {@code EXEC}. */
public interface Queueing {

    /** Takes a request of the right arity, and gives its reply. */
    Reply add(CommandSpec command, Request request);

    /** Hears that a request was refused, and gives the reply for that. */
    Reply refused(@Nullable CommandSpec command, Reply.Failed refusal);

    int size();

    long sizeBytes();
}
