package io.dotkv.kernel;

/**
 * The identifier of a set of values: 1 to 4,096 bytes, ordered by their bytes.
 *
 * @param bytes the bytes of the key; for a textual key, its UTF-8 form
 */
public record Key(Bytes bytes) implements Comparable<Key> {
    /** The most bytes a key may have. */
    public static final int MAX_BYTES = 4096;

    /** The most bytes of a strict key, whose row has a prefix before it. */
    public static final int MAX_STRICT_BYTES = 4000;

    /** Keys that begin with these bytes belong to internal rows, or to {@linkplain DatabaseKeys other databases}. */
    public static final Bytes RESERVED = Bytes.wrap(new byte[] {(byte) 0xff, 0, 'd', 'k', 'v', 0});

    public Key {
        if (bytes.isEmpty() || bytes.length() > MAX_BYTES) {
            throw new IllegalArgumentException("a key has 1 to " + MAX_BYTES + " bytes, not " + bytes.length());
        }
    }

    /** The key whose UTF-8 form is the text. */
    public static Key of(String text) {
        return new Key(Bytes.utf8(text));
    }

    /** Whether the key begins with {@link #RESERVED}. */
    public boolean isReserved() {
        return bytes.startsWith(RESERVED);
    }

    /** Whether the key is reserved, and names no key of a database. Clients cannot use such a key. */
    public boolean isInternal() {
        return isReserved() && (DatabaseKeys.databaseOf(bytes) == 0 || bytes.length() == DatabaseKeys.PREFIX_BYTES);
    }

    @Override
    public int compareTo(Key other) {
        return bytes.compareTo(other.bytes);
    }

    @Override
    public String toString() {
        return bytes.toString();
    }
}
