package io.dotkv.telemetry.trace;

import com.google.protobuf.Message;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.wire.TraceHeaders;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes the reads and writes of clients, and any other unary call that has a trace context. It needs parsed
 * messages.
 */
record RequestInterceptor(NodeTracer tracer, SlowRequestLog slow) implements ServerInterceptor {
    private static final String PIPELINE =
            ReplicationServiceGrpc.getPipelineMethod().getFullMethodName();

    /** These wait on purpose, or are for operators and nodes. */
    private static final Set<MethodDescriptor<?, ?>> EXEMPT = Set.of(
            LockServiceGrpc.getLockMethod(),
            ReplicationServiceGrpc.getConvergeMethod(),
            ReplicationServiceGrpc.getPullNowMethod(),
            ReplicationServiceGrpc.getGetPullsMethod());

    private static final Set<String> OF_CLIENTS = Stream.of(
                    ReplicationServiceGrpc.getServiceDescriptor(),
                    StrictServiceGrpc.getServiceDescriptor(),
                    LockServiceGrpc.getServiceDescriptor(),
                    FeedServiceGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> !EXEMPT.contains(method))
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String rpc = call.getMethodDescriptor().getFullMethodName();
        if (rpc.equals(PIPELINE)) {
            ObservedPipeline<Q, R> pipeline = new ObservedPipeline<>(call, tracer, slow);
            return pipeline.listener(next.startCall(pipeline, headers));
        }
        TraceContext parent = TraceHeaders.read(headers);
        boolean isOfClient = OF_CLIENTS.contains(rpc);
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY
                || (!isOfClient && parent.traceparent().isEmpty())) {
            return next.startCall(call, headers);
        }
        Unary<Q, R> unary = new Unary<>(call, new ObservedRequest(rpc, parent, tracer, isOfClient ? slow : null));
        return unary.listener(next.startCall(unary, headers));
    }

    private static final class Unary<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final ObservedRequest request;

        Unary(ServerCall<Q, R> call, ObservedRequest request) {
            super(call);
            this.request = request;
        }

        @Override
        public void sendMessage(R response) {
            request.answered((Message) response);
            super.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            request.end(
                    this,
                    status.getCode(),
                    () -> StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList());
            super.close(status, trailers);
        }

        Listener<Q> listener(Listener<Q> handler) {
            return new SimpleForwardingServerCallListener<>(handler) {
                @Override
                public void onMessage(Q message) {
                    request.received((Message) message);
                    super.onMessage(message);
                }

                @Override
                public void onHalfClose() {
                    try (var _ = request.span().enter()) {
                        super.onHalfClose();
                    }
                }

                @Override
                public void onCancel() {
                    request.end(Unary.this, Status.Code.CANCELLED, List::of);
                    super.onCancel();
                }

                // Another interceptor can have closed the call.
                @Override
                public void onComplete() {
                    request.end(Unary.this, Status.Code.UNKNOWN, List::of);
                    super.onComplete();
                }
            };
        }
    }
}
