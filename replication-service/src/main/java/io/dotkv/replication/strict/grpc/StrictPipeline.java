package io.dotkv.replication.strict.grpc;

import com.google.rpc.Status;
import io.dotkv.proto.strict.v1.Failure;
import io.dotkv.proto.strict.v1.PipelineRequest;
import io.dotkv.proto.strict.v1.PipelineResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.grpc.PipelineProtocol;
import org.jspecify.annotations.Nullable;

/** The pipeline of strict keys. */
record StrictPipeline(StrictGrpcService service) implements PipelineProtocol<PipelineRequest, PipelineResponse> {

    private static final String RPC = StrictServiceGrpc.SERVICE_NAME + "/Pipeline";

    @Override
    public Envelope envelopeOf(PipelineRequest request) {
        return new Envelope(
                request.getId(), request.getTimeoutMillis(), request.getTraceparent(), request.getTracestate());
    }

    @Override
    public @Nullable Part<?, PipelineResponse> decode(PipelineRequest request, long deadlineNanos) {
        long id = request.getId();
        return switch (request.getOperationCase()) {
            case PUT ->
                new Part<>(
                        RPC + "/Put",
                        service.put(request.getPut(), deadlineNanos),
                        answer -> response(id).setPut(answer).build());
            case GET ->
                new Part<>(
                        RPC + "/Get",
                        service.get(request.getGet(), deadlineNanos),
                        answer -> response(id).setGet(answer).build());
            case DELETE ->
                new Part<>(
                        RPC + "/Delete",
                        service.delete(request.getDelete(), deadlineNanos),
                        answer -> response(id).setDelete(answer).build());
            case INCREMENT ->
                new Part<>(
                        RPC + "/Increment",
                        service.increment(request.getIncrement(), deadlineNanos),
                        answer -> response(id).setIncrement(answer).build());
            case BATCH ->
                new Part<>(
                        RPC + "/Batch",
                        service.batch(request.getBatch(), deadlineNanos),
                        answer -> response(id).setBatch(answer).build());
            case OPERATION_NOT_SET -> null;
        };
    }

    @Override
    public PipelineResponse failure(long id, Status status) {
        return response(id)
                .setFailure(Failure.newBuilder()
                        .setCode(status.getCode())
                        .setMessage(status.getMessage())
                        .addAllDetails(status.getDetailsList()))
                .build();
    }

    private static PipelineResponse.Builder response(long id) {
        return PipelineResponse.newBuilder().setId(id);
    }
}
