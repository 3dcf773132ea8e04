package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import org.jspecify.annotations.Nullable;

/**
 * Sees the commands of all sessions of a node. It is called on the scheduler of a session, or on any thread for the
 * calls of its script, and must be short.
 */
public interface CommandObserver {

    CommandObserver NONE = new CommandObserver() {};

    /** Where a command comes from. */
    enum Source {
        CLIENT,
        TRANSACTION,
        SCRIPT
    }

    /** A command on one key can begin several times before it ends, if a call takes only a part of its pipeline. */
    default void began(Session session, Source source, CommandSpec command, Request request) {}

    /** @param nanos without the time for which it was blocked. Commands that ran together have equal shares */
    default void ended(Session session, Source source, CommandSpec command, Request request, Reply reply, long nanos) {}

    /** A command of a session's program has ended at the home. Any thread. */
    default void endedAtHome(Session session, EndedCall call) {}

    /** From how many microseconds on it needs the words of such a command; negative if it never does. */
    default long slowMicros() {
        return -1;
    }

    /** A request has not reached its handler. */
    default void refused(@Nullable CommandSpec command, Reply.Failed refusal) {}

    /** Whether a client of {@code MONITOR} sees the commands. */
    default boolean isMonitored() {
        return false;
    }
}
