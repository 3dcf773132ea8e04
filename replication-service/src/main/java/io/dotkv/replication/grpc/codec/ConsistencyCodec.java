package io.dotkv.replication.grpc.codec;

import io.dotkv.proto.replication.v1.Consistency;
import java.util.Optional;

/** Converts consistency levels between messages and the layer's types. */
final class ConsistencyCodec {
    private ConsistencyCodec() {}

    /** The level, the default when none is given; empty when it is unknown. */
    static Optional<io.dotkv.replication.api.Consistency> decode(Consistency level) {
        return switch (level) {
            case CONSISTENCY_UNSPECIFIED -> Optional.of(io.dotkv.replication.api.Consistency.DEFAULT);
            case EACH_QUORUM -> Optional.of(io.dotkv.replication.api.Consistency.EACH_QUORUM);
            case QUORUM -> Optional.of(io.dotkv.replication.api.Consistency.QUORUM);
            case ONE -> Optional.of(io.dotkv.replication.api.Consistency.ONE);
            case TWO -> Optional.of(io.dotkv.replication.api.Consistency.TWO);
            case ALL -> Optional.of(io.dotkv.replication.api.Consistency.ALL);
            case LOCAL_QUORUM -> Optional.of(io.dotkv.replication.api.Consistency.LOCAL_QUORUM);
            case UNRECOGNIZED -> Optional.empty();
        };
    }
}
