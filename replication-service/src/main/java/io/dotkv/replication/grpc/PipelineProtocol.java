package io.dotkv.replication.grpc;

import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one kind of pipeline. Any thread.
 *
 * @param <Q> a request
 * @param <R> a response
 */
public interface PipelineProtocol<Q, R extends MessageLite> {

    /** What a request has beside its operation. */
    record Envelope(long id, int timeoutMillis, String traceparent, String tracestate) {}

    /**
     * An operation, decoded as its unary call is.
     *
     * @param name of its span
     * @param response puts its answer into a response with the id of the request
     */
    record Part<T, R>(String name, Decoded<?, T> decoded, Function<T, R> response) {}

    Envelope envelopeOf(Q request);

    /** Null when the request has no operation that this node knows. */
    @Nullable
    Part<?, R> decode(Q request, long deadlineNanos);

    R failure(long id, Status status);
}
