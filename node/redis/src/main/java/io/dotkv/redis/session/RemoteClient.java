package io.dotkv.redis.session;

import io.dotkv.redis.database.MessageRelay;

/** The client of another node, for which a session runs one program. Any thread. */
public interface RemoteClient extends MessageRelay {

    /** The name of the client's node. */
    String node();

    /** Whether that node logs a command of so many microseconds as slow. */
    boolean isSlow(long micros);

    /** Tells that node of a command of the program. */
    void ended(EndedCall call);
}
