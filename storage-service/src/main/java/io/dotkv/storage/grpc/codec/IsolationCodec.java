package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.NoteIsolationRequest;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.api.Requests;
import io.dotkv.wire.AlgebraCodec;
import java.util.TreeSet;

/** Converts an isolation to its message and back. */
public final class IsolationCodec {
    private IsolationCodec() {}

    public static NoteIsolationRequest encode(Requests.NoteIsolation request) {
        Isolation isolation = request.isolation();
        return NoteIsolationRequest.newBuilder()
                .addAllInside(isolation.inside())
                .setSinceMillis(isolation.sinceMillis())
                .setUntilMillis(isolation.untilMillis())
                .build();
    }

    public static Requests.NoteIsolation decode(NoteIsolationRequest request) throws MalformedException {
        return new Requests.NoteIsolation(new Isolation(
                new TreeSet<>(request.getInsideList()),
                AlgebraCodec.millis(request.getSinceMillis()),
                AlgebraCodec.millis(request.getUntilMillis())));
    }
}
