package io.dotkv.server.connection;

import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Gives partial answers to clients that have read the node's protos by reflection, as grpcurl does. Such a client knows
 * {@code left_out}, although its requests do not show it. So gets and scans over its connection are served as if they
 * named the default limit of an answer.
 */
public final class ReflectingClients implements ServerInterceptor {
    private static final int DEFAULT_ANSWER_BYTES = 4 << 20;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        OpenConnection connection = call.getAttributes().get(OpenConnection.KEY);
        if (connection != null && call.getMethodDescriptor().getFullMethodName().startsWith("grpc.reflection.")) {
            connection.noteReflection();
        }
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (connection == null || !connection.hasReflected()) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            @SuppressWarnings("unchecked") // The request keeps its type.
            public void onMessage(Q request) {
                super.onMessage((Q) withLimit(request));
            }
        };
    }

    private static Object withLimit(Object request) {
        return switch (request) {
            case GetRequest get
            when get.getMaxAnswerBytes() == 0 ->
                get.toBuilder().setMaxAnswerBytes(DEFAULT_ANSWER_BYTES).build();
            case ScanRequest scan
            when scan.getMaxAnswerBytes() == 0 ->
                scan.toBuilder().setMaxAnswerBytes(DEFAULT_ANSWER_BYTES).build();
            case PipelineRequest each
            when each.hasGet() ->
                each.toBuilder().setGet((GetRequest) withLimit(each.getGet())).build();
            default -> request;
        };
    }
}
