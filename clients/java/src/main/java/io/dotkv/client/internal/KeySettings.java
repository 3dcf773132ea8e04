package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Codec;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import java.util.Optional;

/**
 * What a view of ordinary keys or data types puts into each request.
 *
 * @param sloppy empty for the default of the node
 */
public record KeySettings<K, V>(Codec<K> keys, Codec<V> values, Consistency consistency, Optional<Boolean> sloppy) {
    public KeySettings(Codec<K> keys, Codec<V> values) {
        this(keys, values, Consistency.DEFAULT, Optional.empty());
    }

    public KeySettings<K, V> withConsistency(Consistency level) {
        return new KeySettings<>(keys, values, level, sloppy);
    }

    public KeySettings<K, V> withSloppy(boolean isSloppy) {
        return new KeySettings<>(keys, values, consistency, Optional.of(isSloppy));
    }

    public ByteString key(K key) {
        return Messages.encode(keys, key);
    }

    /** For writes. */
    public io.dotkv.proto.replication.v1.Consistency level() {
        return Messages.of(consistency);
    }

    public io.dotkv.proto.replication.v1.Consistency readLevel() {
        return Messages.ofReads(consistency);
    }

    /** The read of everything under a key. */
    public Call<ReadRequest, ReadResponse> read(ByteString key) {
        return read(key, ReadRequest.newBuilder());
    }

    private Call<ReadRequest, ReadResponse> read(ByteString key, ReadRequest.Builder paging) {
        ReadRequest request = paging.setRawKey(key)
                .setConsistency(readLevel())
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                .build();
        return Call.read(ReplicationServiceGrpc.getReadMethod(), request).about(key);
    }

    /** The read of one page of it; the first for an empty token. */
    public Call<ReadRequest, ReadResponse> readPage(ByteString key, String token) {
        return read(
                key,
                ReadRequest.newBuilder().setPaged(true).setNameLargeString(true).setPageToken(token));
    }

    /** The id that the user gave a write, or else a new one. */
    public static String requestId(String given) {
        return given.isEmpty() ? Call.newRequestId() : given;
    }

    /** Refuses an empty id, with which each repetition would be another write. */
    public static String checkedRequestId(String id) {
        if (id.isBlank()) {
            throw new IllegalArgumentException("a request id is not empty");
        }
        return id;
    }
}
