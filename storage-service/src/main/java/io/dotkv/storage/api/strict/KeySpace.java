package io.dotkv.storage.api.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.Arrays;

/** The independent spaces of strict keys. The groups of each are rows under a reserved prefix. */
public enum KeySpace {
    KEYS('k'),
    SEQUENCES('n'),
    LEASES('e'),
    LOCKS('l'),
    WAITERS('w'),
    CONSUMERS('c'),
    RESTORES('r'),
    RECEIPTS('p'),
    FUNCTIONS('f');

    /** The most bytes of a strict key. */
    public static final int MAX_KEY_BYTES = Key.MAX_STRICT_BYTES;

    private static final Bytes STRICT = Key.RESERVED.concat(Bytes.utf8("s"));

    private final char code;

    KeySpace(char code) {
        this.code = code;
    }

    /** Whether a row holds a group of any space. */
    public static boolean isGroup(Key row) {
        return row.bytes().startsWith(STRICT);
    }

    /** What the keys of all its rows begin with. */
    public Bytes prefix() {
        return STRICT.concat(Bytes.wrap(new byte[] {(byte) code}));
    }

    /** The key of the row that holds a group. */
    public Key row(Bytes group) {
        return new Key(prefix().concat(group));
    }

    /** The name of the group in one of its rows. */
    public Bytes nameOf(Key row) {
        return Bytes.wrap(Arrays.copyOfRange(
                row.bytes().array(), prefix().length(), row.bytes().length()));
    }

    /** The group of a key: its first tag with the braces, or the whole key if it has no tag or an empty one. */
    public static Bytes groupOf(Bytes key) {
        byte[] bytes = key.array();
        int open = com.google.common.primitives.Bytes.indexOf(bytes, (byte) '{');
        for (int at = open + 1; open >= 0 && at < bytes.length; at++) {
            if (bytes[at] == '}') {
                return at == open + 1 ? key : Bytes.wrap(Arrays.copyOfRange(bytes, open, at + 1));
            }
        }
        return key;
    }
}
