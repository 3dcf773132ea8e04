package io.dotkv.client.admin.transfer;

import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import java.util.List;

/**
 * Elements of one key, as Redis clients see them. {@code transfer.proto} says what the records of each kind are.
 *
 * @param key with the prefix of its {@linkplain io.dotkv.client.data.DatabaseCodec database}
 * @param expiresMillis when the key expires, since 1970; 0 for never
 * @param next where a read goes on; empty after the last part
 */
public record KeyPart(Bytes key, StoredKind kind, List<StoredRecord> records, long expiresMillis, Bytes next) {

    /** All that a key is to hold. */
    public static KeyPart whole(Bytes key, StoredKind kind, List<StoredRecord> records, long expiresMillis) {
        return new KeyPart(key, kind, records, expiresMillis, Bytes.EMPTY);
    }

    /** Stands before the first part of a key. */
    public static KeyPart start(Bytes key, StoredKind kind) {
        return whole(key, kind, List.of(), 0);
    }
}
