package io.dotkv.client.collections;

import com.google.common.primitives.Longs;
import io.dotkv.client.data.Bytes;
import java.time.Instant;

/**
 * An element of a stream or hash as it is stored, for tools that copy keys. In a stream it is an entry, or a part of
 * the state of the stream or a consumer group.
 */
public record StoredRecord(Bytes name, Bytes rank, Bytes value) {

    /** A field of a hash that expires. */
    public static StoredRecord field(Bytes name, Bytes value, Instant expiresAt) {
        return new StoredRecord(name, Bytes.copyOf(Longs.toByteArray(Math.max(1, expiresAt.toEpochMilli()))), value);
    }

    public long sizeBytes() {
        return (long) name.size() + rank.size() + value.size();
    }
}
