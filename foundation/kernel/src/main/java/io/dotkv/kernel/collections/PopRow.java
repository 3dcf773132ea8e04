package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The name of the internal row that holds the elements of a blocking pop until they have reached their client. Like an
 * element row, it belongs to the partition of its queue, and is changed only by commands on that queue.
 *
 * @param token unique to the pop, of {@value #TOKEN_BYTES} bytes
 * @param owner the stored key of the queue
 */
public record PopRow(Bytes token, Key owner) {

    public static final int TOKEN_BYTES = 24;

    /** What the keys of all these rows begin with. The token and the owner follow. */
    public static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("q"));

    private static final int OWNER_AT = PREFIX.length() + TOKEN_BYTES;

    /** Null for the key of any other row. */
    public static @Nullable PopRow of(Key row) {
        byte[] bytes = row.bytes().array();
        return bytes.length > OWNER_AT && row.bytes().startsWith(PREFIX)
                ? new PopRow(
                        Bytes.wrap(Arrays.copyOfRange(bytes, PREFIX.length(), OWNER_AT)),
                        new Key(Bytes.wrap(Arrays.copyOfRange(bytes, OWNER_AT, bytes.length))))
                : null;
    }

    /** Whether the elements return even if their queue is deleted or expires. The last bit of the token says so. */
    public boolean outlivesQueue() {
        return (token.array()[TOKEN_BYTES - 1] & 1) == 1;
    }

    public Key key() {
        return new Key(PREFIX.concat(token).concat(owner.bytes()));
    }
}
