package io.dotkv.transfer.redis;

import io.dotkv.client.data.Bytes;

/**
 * What a key of a Redis holds.
 *
 * @param type as {@code TYPE} replies it
 * @param bytes of all elements
 * @param longestName the bytes of the longest field or member
 * @param longestValue the bytes of the longest string, value of a field, element of a list or entry of a stream
 */
public record KeySize(
        int database, Bytes key, String type, long elements, long bytes, long longestName, long longestValue) {

    /** A key without elements so far. */
    public static KeySize of(int database, Bytes key, String type) {
        return new KeySize(database, key, type, 0, 0, 0, 0);
    }

    /** With one more element. */
    public KeySize plus(long nameBytes, long valueBytes) {
        return new KeySize(
                database,
                key,
                type,
                elements + 1,
                bytes + nameBytes + valueBytes,
                Math.max(longestName, nameBytes),
                Math.max(longestValue, valueBytes));
    }
}
