package io.dotkv.telemetry.trace;

import com.google.protobuf.Message;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Observes each operation of a pipeline as a request of its own. The pipeline bounds how many are in flight. */
final class ObservedPipeline<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final String RPC = ReplicationServiceGrpc.SERVICE_NAME + "/Pipeline";

    private final NodeTracer tracer;
    private final SlowRequestLog slow;
    private final Map<Long, ObservedRequest> inFlight = new ConcurrentHashMap<>();

    ObservedPipeline(ServerCall<Q, R> call, NodeTracer tracer, SlowRequestLog slow) {
        super(call);
        this.tracer = tracer;
        this.slow = slow;
    }

    Listener<Q> listener(Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                try (var _ = begin((PipelineRequest) message).enter()) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onCancel() {
                abandon();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                abandon();
                super.onComplete();
            }
        };
    }

    private void abandon() {
        inFlight.values().forEach(request -> request.end(this, Status.Code.CANCELLED, List::of));
    }

    private Span begin(PipelineRequest operation) {
        return switch (operation.getOperationCase()) {
            case PUT -> begin(operation, RPC + "/Put", operation.getPut());
            case GET -> begin(operation, RPC + "/Get", operation.getGet());
            case DELETE -> begin(operation, RPC + "/Delete", operation.getDelete());
            case UPDATE -> begin(operation, RPC + "/Update", operation.getUpdate());
            case READ -> begin(operation, RPC + "/Read", operation.getRead());
            case OPERATION_NOT_SET -> Span.NONE;
        };
    }

    /** A longer field would be ignored, and is not held until then. */
    private static String bounded(String field) {
        return field.length() > NodeTracer.MAX_TRACESTATE_CHARS ? "" : field;
    }

    private Span begin(PipelineRequest operation, String name, Message body) {
        ObservedRequest request = new ObservedRequest(
                name,
                new TraceContext(bounded(operation.getTraceparent()), bounded(operation.getTracestate())),
                tracer,
                slow);
        request.received(body);
        ObservedRequest sameId = inFlight.put(operation.getId(), request);
        if (sameId != null) {
            sameId.end(this, Status.Code.UNKNOWN, List::of);
        }
        return request.span();
    }

    @Override
    public void sendMessage(R message) {
        PipelineResponse response = (PipelineResponse) message;
        ObservedRequest request = inFlight.remove(response.getId());
        if (request != null) {
            switch (response.getResultCase()) {
                case PUT -> request.answered(response.getPut());
                case DELETE -> request.answered(response.getDelete());
                case UPDATE -> request.answered(response.getUpdate());
                case GET, READ, FAILURE, RESULT_NOT_SET -> {}
            }
            request.end(
                    this,
                    Status.fromCodeValue(response.getFailure().getCode()).getCode(),
                    response.getFailure()::getDetailsList);
        }
        super.sendMessage(message);
    }
}
