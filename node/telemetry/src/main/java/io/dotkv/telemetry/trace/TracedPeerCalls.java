package io.dotkv.telemetry.trace;

import io.dotkv.wire.TraceHeaders;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/** Continues the trace in a unary call that is no operation of a client, such as the scan of a storage. */
record TracedPeerCalls(NodeTracer tracer) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (method.getType() != MethodDescriptor.MethodType.UNARY
                || !(tracer.begin(method.getFullMethodName(), TraceHeaders.read(headers), false)
                        instanceof RecordedSpan span)) {
            return next.startCall(call, headers);
        }
        io.grpc.Context.current().addListener(_ -> span.end(Status.Code.CANCELLED.name()), Runnable::run);
        ServerCall<Q, R> traced = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                span.end(status.getCode().name());
                super.close(status, trailers);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(traced, headers)) {
            @Override
            public void onHalfClose() {
                try (var _ = span.enter()) {
                    super.onHalfClose();
                }
            }
        };
    }
}
