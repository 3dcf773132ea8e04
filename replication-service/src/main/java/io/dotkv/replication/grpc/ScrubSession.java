package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.grpc.codec.ScrubCodec;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletionStage;

/**
 * A scrub that a client requested. It sends the progress when the client accepts it, and ends the scrub when the client
 * is gone. One thread at a time.
 */
final class ScrubSession implements ScrubListener, RpcAnswer<ScrubReport> {
    private final ServerCallStreamObserver<ScrubResponse> out;
    private int findingsSent;

    ScrubSession(ServerCallStreamObserver<ScrubResponse> out) {
        this.out = out;
        out.setOnCancelHandler(() -> {});
    }

    @Override
    public boolean heard(ScrubReport soFar) {
        if (out.isCancelled()) {
            return false;
        }
        if (out.isReady()) {
            send(soFar, false);
        }
        return true;
    }

    /** The scrub ends when {@link #heard} says that the client has gone. */
    @Override
    public void begun(CompletionStage<?> scrub) {}

    @Override
    public void done(ScrubReport report) {
        if (!out.isCancelled()) {
            send(report, true);
            out.onCompleted();
        }
    }

    @Override
    public void failed(Status status) {
        out.onError(StatusProto.toStatusRuntimeException(status));
    }

    private void send(ScrubReport report, boolean isOver) {
        out.onNext(ScrubCodec.encode(report, findingsSent, isOver));
        findingsSent = report.findings().size();
    }
}
