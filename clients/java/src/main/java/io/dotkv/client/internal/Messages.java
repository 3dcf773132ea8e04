package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;

/** The types of the API as those of messages, and back. */
public final class Messages {
    private Messages() {}

    public static ByteString of(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.toByteArray());
    }

    public static Bytes bytes(ByteString bytes) {
        return Bytes.copyOf(bytes.asReadOnlyByteBuffer());
    }

    public static <T> ByteString encode(Codec<T> codec, T value) {
        return of(codec.encode(value));
    }

    public static <T> T decode(Codec<T> codec, ByteString bytes) {
        return codec.decode(bytes(bytes));
    }

    public static io.dotkv.proto.replication.v1.Consistency of(Consistency level) {
        return level == Consistency.DEFAULT
                ? io.dotkv.proto.replication.v1.Consistency.CONSISTENCY_UNSPECIFIED
                : io.dotkv.proto.replication.v1.Consistency.valueOf(level.name());
    }

    /** The level of the reads of a view. Nodes refuse a read at EACH_QUORUM, and their default sees all such writes. */
    public static io.dotkv.proto.replication.v1.Consistency ofReads(Consistency level) {
        return of(level == Consistency.EACH_QUORUM ? Consistency.DEFAULT : level);
    }
}
