package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import java.util.concurrent.CompletionStage;

/** The answer to a put with a condition. If that does not hold, it reads the key and adds the current values. */
record ConditionalPut(
        ReplicationGrpcService service, PutRequest request, long deadlineNanos, RpcAnswer<PutResponse> answer)
        implements RpcAnswer<PutResponse> {
    @Override
    public void begun(CompletionStage<?> operation) {
        answer.begun(operation);
    }

    @Override
    public void failed(Status status) {
        answer.failed(status);
    }

    @Override
    public void done(PutResponse response) {
        if (!response.getConditionFailed()) {
            answer.done(response);
            return;
        }
        GetRequest get = GetRequest.newBuilder()
                .setRawKey(request.hasKey() ? request.getKeyBytes() : request.getRawKey())
                .setConsistency(request.getConsistency())
                .build();
        service.get(ReplicationRequestCodec.allowingParts(get), deadlineNanos, new RpcAnswer<>() {
            @Override
            public void begun(CompletionStage<?> operation) {}

            @Override
            public void done(GetResponse current) {
                answer.done(response.toBuilder().setCurrent(current).build());
            }

            @Override
            public void failed(Status status) {
                answer.done(response);
            }
        });
    }
}
