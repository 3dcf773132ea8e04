package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import java.time.Duration;

/** A route that applies each put or delete to the strict key of the same name. It takes no other operation. */
public final class StrictRoute implements Route {
    private final UnaryRoute calls;

    public StrictRoute(Endpoint endpoint, Channels channels) {
        this.calls = new UnaryRoute(endpoint, channels);
    }

    @Override
    public void send(PipelineRequest.Builder operation, Duration timeout, Ended ended) {
        UnaryRoute.Call call = new UnaryRoute.Call(CallFailed.Kind.WRITE, timeout, ended);
        if (operation.getDelete().hasRawKey()) {
            calls.make(
                    call,
                    StrictServiceGrpc.getDeleteMethod(),
                    DeleteRequest.newBuilder()
                            .setKeyBytes(operation.getDelete().getRawKey())
                            .setRequestId(operation.getDelete().getRequestId())
                            .build(),
                    (response, applied) -> response.setDelete(DeleteResponse.getDefaultInstance()));
            return;
        }
        var put = operation.getPut();
        if (!put.hasRawKey() || put.hasExpiresAt()) {
            throw new IllegalArgumentException("a strict route takes writes with a raw key and without an instant");
        }
        PutRequest.Builder strict = PutRequest.newBuilder()
                .setKeyBytes(put.getRawKey())
                .setRawValue(put.getRawValue())
                .setRequestId(put.getRequestId());
        if (put.hasTtl()) {
            strict.setTtl(put.getTtl());
        }
        calls.make(
                call,
                StrictServiceGrpc.getPutMethod(),
                strict.build(),
                (response, applied) -> response.setPut(PutResponse.getDefaultInstance()));
    }

    @Override
    public void close() {
        calls.close();
    }
}
