package io.dotkv.client.data;

import java.util.HexFormat;

/**
 * The keys of one of the numbered databases that Redis clients select. In the API, such a key is its name behind a
 * reserved prefix of 16 bytes. A scan with this codec lists the database, and its prefix and bounds apply to the names.
 *
 * @param <K> the type of the names
 * @param database 0 to 15. Database 0 has no prefix
 */
public record DatabaseCodec<K>(int database, Codec<K> names) implements Codec<K> {
    /** The number of databases. */
    public static final int COUNT = 16;

    private static final Bytes MARK = Bytes.copyOf(HexFormat.of().parseHex("ff00646b760064ff9c41e70bd258a6"));

    public DatabaseCodec {
        if (database < 0 || database >= COUNT) {
            throw new IllegalArgumentException("a database is 0 to " + (COUNT - 1) + ", not " + database);
        }
    }

    /** The database of a key as the API has it. */
    public static int databaseOf(Bytes key) {
        int number = key.size() > MARK.size() && key.startsWith(MARK)
                ? key.slice(MARK.size(), MARK.size() + 1).toByteArray()[0]
                : 0;
        return number > 0 && number < COUNT ? number : 0;
    }

    /** A key as the API has it, without the prefix of its database. */
    public static Bytes nameOf(Bytes key) {
        return databaseOf(key) == 0 ? key : key.slice(MARK.size() + 1, key.size());
    }

    /** What the keys of the database begin with. */
    public Bytes prefix() {
        return database == 0 ? Bytes.EMPTY : MARK.concat(Bytes.copyOf(new byte[] {(byte) database}));
    }

    @Override
    public Bytes encode(K name) {
        return prefix().concat(names.encode(name));
    }

    @Override
    public K decode(Bytes key) {
        if (!key.startsWith(prefix())) {
            throw new IllegalArgumentException("the key is not in database " + database);
        }
        return names.decode(database == 0 ? key : nameOf(key));
    }
}
