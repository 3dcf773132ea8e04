package io.dotkv.client.internal;

import static io.dotkv.proto.replication.v1.ReplicationServiceGrpc.getDeleteMethod;
import static io.dotkv.proto.replication.v1.ReplicationServiceGrpc.getGetMethod;
import static io.dotkv.proto.replication.v1.ReplicationServiceGrpc.getPutMethod;
import static io.dotkv.proto.replication.v1.ReplicationServiceGrpc.getReadMethod;
import static io.dotkv.proto.replication.v1.ReplicationServiceGrpc.getUpdateMethod;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A route that makes one unary call per operation. */
final class UnaryRoute implements Route {
    record Call(Kind kind, Duration timeout, Ended ended) {}

    private final Endpoint endpoint;
    private final Channel channel;

    UnaryRoute(Endpoint endpoint, Channels channels) {
        this.endpoint = endpoint;
        this.channel = channels.to(endpoint);
    }

    @Override
    public void send(PipelineRequest.Builder operation, Duration timeout, Ended ended) {
        Call call = new Call(Route.kindOf(operation.getOperationCase()), timeout, ended);
        switch (operation.getOperationCase()) {
            case PUT -> make(call, getPutMethod(), operation.getPut(), PipelineResponse.Builder::setPut);
            case GET -> make(call, getGetMethod(), operation.getGet(), PipelineResponse.Builder::setGet);
            case DELETE -> make(call, getDeleteMethod(), operation.getDelete(), PipelineResponse.Builder::setDelete);
            case UPDATE -> make(call, getUpdateMethod(), operation.getUpdate(), PipelineResponse.Builder::setUpdate);
            case READ -> make(call, getReadMethod(), operation.getRead(), PipelineResponse.Builder::setRead);
            case OPERATION_NOT_SET -> throw new IllegalArgumentException("an operation without an operation");
        }
    }

    <Q, R> void make(
            Call call, MethodDescriptor<Q, R> method, Q request, BiConsumer<PipelineResponse.Builder, R> into) {
        SentMark mark = new SentMark();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(call.timeout.toNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(mark);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<>() {
            private final PipelineResponse.Builder response = PipelineResponse.newBuilder();

            @Override
            public void onNext(R answer) {
                into.accept(response, answer);
            }

            @Override
            public void onError(Throwable thrown) {
                call.ended.failed(CallFailed.ofCall(endpoint, call.kind, mark.sent(), thrown));
            }

            @Override
            public void onCompleted() {
                call.ended.answered(response.build());
            }
        });
    }

    @Override
    public void close() {
        // Calls end by themselves, or with the channels.
    }
}
