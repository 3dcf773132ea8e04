package io.dotkv.redis.session;

import io.dotkv.redis.Request;

/** Follows the commands of one session whose client keeps copies of what it reads. */
public interface ReadListener {

    /** Before the command reads anything. On the session's scheduler, or on the thread of its script. */
    void began(CommandObserver.Source source, CommandSpec command, Request request);

    /** Whether it has to hear of each command of the script or transaction that has just begun. */
    boolean followsCalls();

    /** The replies of all commands that have begun are sent. */
    void answered();
}
