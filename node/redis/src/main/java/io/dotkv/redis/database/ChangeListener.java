package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import org.jspecify.annotations.Nullable;

/** Hears of each change that this node has made for a client, once it is acknowledged. Any thread; it must be short. */
@FunctionalInterface
public interface ChangeListener {

    /**
     * @param origin the client's command in lower case: the verb, or what it is a step of, such as {@code rename}
     * @param relay takes the messages if the client is at another node; null if it is at this one
     */
    void changed(int database, Command command, Executed executed, String origin, @Nullable MessageRelay relay);
}
