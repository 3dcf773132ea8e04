package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the rows of large collections. They are reserved, and belong to the partition of the collection's key.
 *
 * <pre>
 * control row   reserved, 'e', two bytes of length, the key, the kind
 * element row   the same, and the digest of the element's name
 * </pre>
 *
 * @param owner the key of the collection
 * @param kind the elements of a string are its pages
 */
public record ElementRows(Key owner, Kind kind) {

    /** The most bytes of a key that has such rows, without the prefix of its database. */
    public static final int MAX_OWNER_BYTES = Key.MAX_STRICT_BYTES;

    /** What all these keys begin with. */
    public static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("e"));

    private static final int OWNER_AT = PREFIX.length() + Short.BYTES;
    private static final List<Kind> KINDS =
            List.of(Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.LIST, Kind.STREAM, Kind.STRING);

    /** All kinds. A stored kind is its index here, so a new one goes to the end. */
    public static List<Kind> kinds() {
        return KINDS;
    }

    /** Whether a key can have such rows. Commands take no others. */
    public static boolean mayOwn(Key key) {
        return key.isReserved()
                ? !key.isInternal() && key.bytes().length() <= MAX_OWNER_BYTES + DatabaseKeys.PREFIX_BYTES
                : key.bytes().length() <= MAX_OWNER_BYTES;
    }

    /** What the keys of all rows of the collections of a key begin with. */
    public static Bytes prefixOf(Key owner) {
        return prefixOf(owner.bytes().length(), owner.bytes());
    }

    /** The same for all keys that have so many bytes and begin with these. */
    public static Bytes prefixOf(int ownerBytes, Bytes ownerPrefix) {
        return Bytes.wrap(ByteBuffer.allocate(OWNER_AT + ownerPrefix.length())
                .put(PREFIX.array())
                .putShort((short) ownerBytes)
                .put(ownerPrefix.array())
                .array());
    }

    /**
     * The key of the collection of a control row, an element row, a {@link PopRow} or a {@link #prefixOf(Key) prefix};
     * else null.
     */
    public static @Nullable Key ownerOf(Key row) {
        byte[] bytes = row.bytes().array();
        if (bytes.length <= OWNER_AT || !row.bytes().startsWith(PREFIX)) {
            PopRow pop = PopRow.of(row);
            return pop == null ? null : pop.owner();
        } else if (bytes.length == OWNER_AT + ByteBuffer.wrap(bytes).getChar(PREFIX.length())) {
            return new Key(Bytes.wrap(Arrays.copyOfRange(bytes, OWNER_AT, bytes.length)));
        }
        ElementRows rows = of(row);
        return rows == null ? null : rows.owner;
    }

    /** The collection of a control row or an element row; null for any other key. */
    public static @Nullable ElementRows of(Key row) {
        byte[] bytes = row.bytes().array();
        if (bytes.length <= OWNER_AT || !row.bytes().startsWith(PREFIX)) {
            return null;
        }
        int kindAt = OWNER_AT + ByteBuffer.wrap(bytes).getChar(PREFIX.length());
        int rest = bytes.length - kindAt - 1;
        boolean isWhole = kindAt > OWNER_AT && (rest == 0 || rest == Element.DIGEST_BYTES);
        return isWhole && bytes[kindAt] >= 0 && bytes[kindAt] < KINDS.size()
                ? new ElementRows(
                        new Key(Bytes.wrap(Arrays.copyOfRange(bytes, OWNER_AT, kindAt))), KINDS.get(bytes[kindAt]))
                : null;
    }

    /**
     * The row that says which elements are deleted, and when all expire. The keys of the elements begin with its key.
     */
    public Key control() {
        return new Key(Bytes.wrap(ByteBuffer.allocate(controlBytes())
                .put(PREFIX.array())
                .putShort((short) owner.bytes().length())
                .put(owner.bytes().array())
                .put((byte) KINDS.indexOf(kind))
                .array()));
    }

    private int controlBytes() {
        return OWNER_AT + owner.bytes().length() + 1;
    }

    /** Whether one of its rows is the control row. */
    public boolean isControl(Key row) {
        return row.bytes().length() == controlBytes();
    }

    /** The row of the element with a name. */
    public Key element(Bytes name) {
        return withDigest(Element.digestOf(name));
    }

    public Key withDigest(Bytes digest) {
        return new Key(control().bytes().concat(digest));
    }

    /** The digest that the key of an element row ends with. */
    public Bytes digestIn(Key row) {
        return Bytes.wrap(Arrays.copyOfRange(
                row.bytes().array(), controlBytes(), row.bytes().length()));
    }
}
