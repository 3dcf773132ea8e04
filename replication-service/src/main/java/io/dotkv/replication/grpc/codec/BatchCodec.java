package io.dotkv.replication.grpc.codec;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.Failure;

/** Encodes the failure of one operation of a batch or pipeline. Any thread. */
public final class BatchCodec {

    private BatchCodec() {}

    /** A status as a part of an answer. */
    public static Failure failure(Status status) {
        return Failure.newBuilder()
                .setCode(status.getCode())
                .setMessage(status.getMessage())
                .addAllDetails(status.getDetailsList())
                .build();
    }
}
