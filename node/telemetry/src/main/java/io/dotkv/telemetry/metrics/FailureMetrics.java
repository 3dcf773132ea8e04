package io.dotkv.telemetry.metrics;

import com.google.common.base.Enums;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.replication.api.Failure.Reason;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.List;
import java.util.function.Consumer;

/** Counts the failures that clients receive: of calls, and of single operations in pipelines and batches. */
final class FailureMetrics implements ServerInterceptor {
    private final Consumer<Reason> failures;

    FailureMetrics(Metrics metrics) {
        failures = metrics.counter(
                "dotkv.request.failures", "", "Failures that clients received.", "reason", Reason.values());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R message) {
                        countWithin(message);
                        super.sendMessage(message);
                    }

                    @Override
                    public void close(Status status, Metadata trailers) {
                        if (!status.isOk()) {
                            count(StatusProto.fromStatusAndTrailers(status, trailers)
                                    .getDetailsList());
                        }
                        super.close(status, trailers);
                    }
                },
                headers);
    }

    private void countWithin(Object message) {
        if (message instanceof PipelineResponse one && one.hasFailure()) {
            count(one.getFailure().getDetailsList());
        } else if (message instanceof GetManyResponse many) {
            many.getResultsList().forEach(one -> count(one.getFailure().getDetailsList()));
        } else if (message instanceof PutManyResponse many) {
            many.getResultsList().forEach(one -> count(one.getFailure().getDetailsList()));
        } else if (message instanceof DeleteManyResponse many) {
            many.getResultsList().forEach(one -> count(one.getFailure().getDetailsList()));
        }
    }

    private void count(List<Any> details) {
        for (Any detail : details) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    Enums.getIfPresent(
                                    Reason.class, detail.unpack(ErrorInfo.class).getReason())
                            .toJavaUtil()
                            .ifPresent(failures);
                } catch (InvalidProtocolBufferException e) {
                    throw new IllegalStateException("this node wrote an error detail that it cannot read", e);
                }
            }
        }
    }
}
