package io.dotkv.kernel;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The stored form of the keys of the numbered databases. A key of database 0 is stored under its name. A key of another
 * database is reserved, so that scans and feeds of database 0 pass it by:
 *
 * <pre>
 * reserved, 'd', ff 9c 41 e7 0b d2 58 a6, the number as one byte, the name
 * </pre>
 *
 * <p>The eight fixed bytes are no UTF-8, so no other reserved key begins with them. The prefix has no brace, so a key
 * has the tag of its name. Strict keys carry no number.
 */
public final class DatabaseKeys {
    /** The databases have the numbers from 0 to one less than this. */
    public static final int COUNT = 16;

    /** What the stored keys of all databases but 0 begin with. */
    public static final Bytes PREFIX = Key.RESERVED
            .concat(Bytes.utf8("d"))
            .concat(Bytes.wrap(HexFormat.of().parseHex("ff9c41e70bd258a6")));

    /** The bytes before a name, in all databases but 0. */
    public static final int PREFIX_BYTES = PREFIX.length() + 1;

    private static final List<Bytes> PREFIXES = IntStream.range(0, COUNT)
            .mapToObj(number -> number == 0 ? Bytes.EMPTY : PREFIX.concat(Bytes.wrap(new byte[] {(byte) number})))
            .toList();

    private DatabaseKeys() {}

    /** What the stored keys of a database begin with; empty for database 0. */
    public static Bytes prefix(int database) {
        return PREFIXES.get(database);
    }

    /** The stored form of a name, or of the beginning of names. */
    public static Bytes stored(int database, Bytes name) {
        return database == 0 ? name : prefix(database).concat(name);
    }

    public static Key stored(int database, Key name) {
        return database == 0 ? name : new Key(stored(database, name.bytes()));
    }

    /** The database of a stored key or prefix. It is 0 for internal rows too. */
    public static int databaseOf(Bytes stored) {
        byte[] bytes = stored.array();
        if (bytes.length < PREFIX_BYTES || bytes[0] != (byte) 0xff || !stored.startsWith(PREFIX)) {
            return 0;
        }
        int number = Byte.toUnsignedInt(bytes[PREFIX_BYTES - 1]);
        return number < COUNT ? number : 0;
    }

    public static int databaseOf(Key stored) {
        return databaseOf(stored.bytes());
    }

    /** A stored key or prefix without the prefix of its database. */
    public static Bytes nameOf(Bytes stored) {
        return databaseOf(stored) == 0
                ? stored
                : Bytes.wrap(Arrays.copyOfRange(stored.array(), PREFIX_BYTES, stored.length()));
    }

    public static Bytes nameOf(Key stored) {
        return nameOf(stored.bytes());
    }

    /** Whether a scan with this prefix would list internal rows, or the keys of several databases. */
    public static boolean isInternalPrefix(Bytes prefix) {
        return prefix.startsWith(Key.RESERVED) && databaseOf(prefix) == 0;
    }
}
