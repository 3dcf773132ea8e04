package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.proto.replication.v1.Failure;
import io.grpc.MethodDescriptor;

/** How the calls of one service travel in its rpc {@code Pipeline}. */
interface PipelineProtocol<Q, R> {
    MethodDescriptor<Q, R> method();

    /** Whether the pipeline has this operation. */
    boolean carries(Message request);

    Q wrap(long id, int timeoutMillis, Message request);

    long idOf(R response);

    /** The response of the call, or a {@link Failure}. */
    Message unwrap(R response);
}
