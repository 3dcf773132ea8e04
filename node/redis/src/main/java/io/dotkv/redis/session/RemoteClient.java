package io.dotkv.redis.session;

import io.dotkv.redis.database.MessageRelay;

/** The client of another node, for which a session runs one program. Any thread. */
public interface RemoteClient extends MessageRelay {

    /** The name of the client's node. */
    String node();

    /** Whether the client's node logs a command of this duration as slow. */
    boolean isSlow(long micros);

    /** Tells the client's node that a command of the program has ended. */
    void ended(EndedCall call);
}
