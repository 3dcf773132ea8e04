package io.dotkv.redis.database;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The rule for the names in commands. No key can have a name that is empty, too long or reserved. In a command, such a
 * name is represented by a <i>placeholder</i>: an internal key that is {@linkplain Placeholders always absent}. It
 * holds the length and the beginning of the name, for error replies.
 */
public final class KeyNames {
    private static final Bytes PLACEHOLDER = Key.RESERVED.concat(Bytes.utf8("?"));
    private static final int NAME_AT = PLACEHOLDER.length() + Integer.BYTES;
    private static final int KEPT_BYTES = 256;

    private KeyNames() {}

    /**
     * The key with this name, or a placeholder if no key can have it.
     *
     * @throws CommandException if the name is too long for a command, but a client of gRPC may have written the key
     */
    public static Key keyOf(Bytes name) {
        if (isValid(name)) {
            return new Key(name);
        }
        if (name.length() > Key.MAX_STRICT_BYTES && name.length() <= Key.MAX_BYTES) {
            throw refusal(name.length());
        }
        int kept = Math.min(name.length(), KEPT_BYTES);
        return new Key(Bytes.wrap(ByteBuffer.allocate(NAME_AT + kept)
                .put(PLACEHOLDER.array())
                .putInt(name.length())
                .put(name.array(), 0, kept)
                .array()));
    }

    /**
     * For a command that must refuse a name before it writes other keys.
     *
     * @throws CommandException if no key can have the name
     */
    public static Key checked(Bytes name) {
        if (!isValid(name)) {
            throw refusal(name.length());
        }
        return new Key(name);
    }

    public static boolean isValid(Bytes name) {
        return isValidLength(name.length()) && !name.startsWith(Key.RESERVED);
    }

    /** The name that the client has sent, or the beginning of one that is too long. */
    public static Bytes nameOf(Key key) {
        byte[] bytes = key.bytes().array();
        return isPlaceholder(key) ? Bytes.wrap(Arrays.copyOfRange(bytes, NAME_AT, bytes.length)) : key.bytes();
    }

    static boolean isPlaceholder(Key key) {
        return key.bytes().startsWith(PLACEHOLDER);
    }

    /** Why a placeholder cannot be written. */
    static CommandException refusal(Key placeholder) {
        return refusal(ByteBuffer.wrap(placeholder.bytes().array()).getInt(PLACEHOLDER.length()));
    }

    private static CommandException refusal(int length) {
        return new CommandException(
                isValidLength(length)
                        ? "ERR the key begins with bytes that are reserved"
                        : "ERR a key has 1 to " + Key.MAX_STRICT_BYTES + " bytes, not " + length
                                + (length == 0 ? "" : "; use a hash of the name"));
    }

    private static boolean isValidLength(int length) {
        return length > 0 && length <= Key.MAX_STRICT_BYTES;
    }
}
