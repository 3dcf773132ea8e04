package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.grpc.MethodDescriptor;

/** The pipeline of ordinary keys. */
final class KeyPipeline implements PipelineProtocol<PipelineRequest, PipelineResponse> {
    @Override
    public MethodDescriptor<PipelineRequest, PipelineResponse> method() {
        return ReplicationServiceGrpc.getPipelineMethod();
    }

    @Override
    public boolean carries(Message request) {
        return request instanceof PutRequest
                || request instanceof GetRequest
                || request instanceof DeleteRequest
                || request instanceof UpdateRequest
                || request instanceof ReadRequest;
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
        } else if (request instanceof UpdateRequest update) {
            operation.setUpdate(update);
        } else {
            operation.setRead((ReadRequest) request);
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
            case UPDATE -> response.getUpdate();
            case READ -> response.getRead();
            case FAILURE, RESULT_NOT_SET -> response.getFailure();
        };
    }
}
