package io.dotkv.replication.grpc.backup;

import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.replication.Failure;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends the messages of a snapshot as fast as the client reads them. The storage limits each wait. Any thread. */
final class SnapshotStream {
    private final ServerCallStreamObserver<ReadSnapshotResponse> out;
    private volatile CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private boolean isOver;

    SnapshotStream(ServerCallStreamObserver<ReadSnapshotResponse> out) {
        this.out = out;
        out.setOnReadyHandler(this::wake);
        out.setOnCancelHandler(this::wake);
    }

    /** Completes when the next message can be sent, and fails when the client is gone. */
    CompletionStage<?> send(ReadSnapshotResponse message) {
        synchronized (this) {
            if (!isOver) {
                out.onNext(message);
            }
        }
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        ready = next;
        wake();
        return next;
    }

    private void wake() {
        if (out.isCancelled()) {
            ready.cancel(false);
        } else if (out.isReady()) {
            ready.complete(true);
        }
    }

    synchronized void finish(ReadSnapshotResponse last) {
        isOver = true;
        out.onNext(last);
        out.onCompleted();
    }

    synchronized void fail(Failure failure) {
        isOver = true;
        out.onError(StatusProto.toStatusRuntimeException(StatusTable.of(failure)));
    }
}
