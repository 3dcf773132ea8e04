package io.dotkv.redis.database;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;

/** The rule for the keys of commands. */
public final class KeyNames {

    private KeyNames() {}

    /** @throws CommandException if clients cannot use the key */
    public static Key checked(Bytes name) {
        if (!isValid(name)) {
            throw new CommandException(
                    name.startsWith(Key.RESERVED)
                            ? "ERR the key begins with bytes that are reserved"
                            : "ERR a key has 1 to " + Key.MAX_STRICT_BYTES + " bytes, not " + name.length());
        }
        return new Key(name);
    }

    public static boolean isValid(Bytes name) {
        return !name.isEmpty() && name.length() <= Key.MAX_STRICT_BYTES && !name.startsWith(Key.RESERVED);
    }
}
