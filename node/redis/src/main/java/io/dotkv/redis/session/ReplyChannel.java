package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.ItemSpool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The way to a client. Its session calls it on the session's scheduler. */
public interface ReplyChannel {

    /**
     * Tells that a request of the client has its turn.
     *
     * @param command null if it is unknown
     */
    default void began(@Nullable CommandSpec command, Request request) {}

    /**
     * Encodes a reply in the session's present {@linkplain Session#protocol protocol}.
     *
     * @param command that is answered; null for a push, and for an unknown command
     */
    void send(Reply reply, @Nullable CommandSpec command);

    /** Sends a message that answers no request, whatever its type. */
    default void push(Reply message) {
        send(message, null);
    }

    /** Null if long replies have to stay in memory. */
    default @Nullable ItemSpool spool() {
        return null;
    }

    /** Drops what the {@link #spool} has of replies that were not sent. */
    default void clearSpool() {}

    /** Ends a run of replies. The {@linkplain Session#backlogBytes backlog} may have shrunk. */
    void flush();

    /**
     * Tells whether the operating system has taken all replies so far, or the connection has ended first. Call it after
     * {@link #flush}.
     */
    default CompletionStage<Boolean> sent() {
        return CompletableFuture.completedFuture(true);
    }

    /** While it is false no request is begun. Call {@link Session#dispatch} when it is true again. */
    boolean isWritable();

    /** Closes the connection after what has been sent. */
    void close();
}
