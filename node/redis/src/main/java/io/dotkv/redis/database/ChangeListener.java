package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;

/** Hears of each change that a client of this node has made, once it is acknowledged. Any thread; it must be short. */
@FunctionalInterface
public interface ChangeListener {

    /** @param origin the client's command in lower case: the verb, or what it is a step of, such as {@code rename} */
    void changed(int database, Command command, Executed executed, String origin);
}
