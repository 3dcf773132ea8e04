package io.dotkv.client;

import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import java.time.Duration;

/** A route that writes each put to the strict key of the same name. It takes no other operation. */
public final class StrictRoute implements Route {
    private final UnaryRoute calls;

    public StrictRoute(Endpoint endpoint, Channels channels) {
        this.calls = new UnaryRoute(endpoint, channels);
    }

    @Override
    public void send(PipelineRequest.Builder operation, Duration timeout, Ended ended) {
        var put = operation.getPut();
        if (!put.hasRawKey() || put.hasExpiresAt()) {
            throw new IllegalArgumentException("a strict route takes puts with a raw key and without an instant");
        }
        PutRequest.Builder strict = PutRequest.newBuilder()
                .setKeyBytes(put.getRawKey())
                .setRawValue(put.getRawValue())
                .setRequestId(put.getRequestId());
        if (put.hasTtl()) {
            strict.setTtl(put.getTtl());
        }
        calls.make(
                new UnaryRoute.Call(CallFailed.Kind.WRITE, timeout, ended),
                StrictServiceGrpc.getPutMethod(),
                strict.build(),
                (response, applied) -> response.setPut(PutResponse.getDefaultInstance()));
    }

    @Override
    public void close() {
        calls.close();
    }
}
