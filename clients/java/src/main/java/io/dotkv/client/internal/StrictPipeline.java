package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.PipelineRequest;
import io.dotkv.proto.strict.v1.PipelineResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.MethodDescriptor;

/** The pipeline of strict keys. */
final class StrictPipeline implements PipelineProtocol<PipelineRequest, PipelineResponse> {
    @Override
    public MethodDescriptor<PipelineRequest, PipelineResponse> method() {
        return StrictServiceGrpc.getPipelineMethod();
    }

    @Override
    public boolean carries(Message request) {
        return request instanceof PutRequest
                || request instanceof GetRequest
                || request instanceof DeleteRequest
                || request instanceof IncrementRequest
                || request instanceof BatchRequest;
    }

    @Override
    public PipelineRequest wrap(long id, int timeoutMillis, Message request) {
        PipelineRequest.Builder operation =
                PipelineRequest.newBuilder().setId(id).setTimeoutMillis(timeoutMillis);
        if (request instanceof PutRequest put) {
            operation.setPut(put);
        } else if (request instanceof GetRequest get) {
            operation.setGet(get);
        } else if (request instanceof DeleteRequest delete) {
            operation.setDelete(delete);
        } else if (request instanceof IncrementRequest increment) {
            operation.setIncrement(increment);
        } else {
            operation.setBatch((BatchRequest) request);
        }
        return operation.build();
    }

    @Override
    public long idOf(PipelineResponse response) {
        return response.getId();
    }

    @Override
    public Message unwrap(PipelineResponse response) {
        return switch (response.getResultCase()) {
            case PUT -> response.getPut();
            case GET -> response.getGet();
            case DELETE -> response.getDelete();
            case INCREMENT -> response.getIncrement();
            case BATCH -> response.getBatch();
            case FAILURE, RESULT_NOT_SET ->
                Failure.newBuilder()
                        .setCode(response.getFailure().getCode())
                        .setMessage(response.getFailure().getMessage())
                        .addAllDetails(response.getFailure().getDetailsList())
                        .build();
        };
    }
}
