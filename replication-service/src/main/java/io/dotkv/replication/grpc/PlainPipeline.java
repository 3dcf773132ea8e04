package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.replication.grpc.codec.StatusTable;
import org.jspecify.annotations.Nullable;

/** The pipeline of plain keys and data types. */
record PlainPipeline(ReplicationGrpcService service) implements PipelineProtocol<PipelineRequest, PipelineResponse> {

    private static final String RPC = ReplicationServiceGrpc.SERVICE_NAME + "/Pipeline";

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
            case UPDATE ->
                new Part<>(
                        RPC + "/Update",
                        service.update(request.getUpdate(), deadlineNanos),
                        answer -> response(id).setUpdate(answer).build());
            case READ ->
                new Part<>(
                        RPC + "/Read",
                        service.read(request.getRead(), deadlineNanos),
                        answer -> response(id).setRead(answer).build());
            case OPERATION_NOT_SET -> null;
        };
    }

    @Override
    public PipelineResponse failure(long id, Status status) {
        return response(id).setFailure(StatusTable.asPart(status)).build();
    }

    private static PipelineResponse.Builder response(long id) {
        return PipelineResponse.newBuilder().setId(id);
    }
}
