package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;

/**
 * Receives the answer to one operation. Exactly one of {@link #done} and {@link #failed} is called, once, on any
 * thread.
 */
interface RpcAnswer<T> {
    /** The operation has begun: this is to be cancelled when nobody waits for the answer any more. */
    void begun(CompletionStage<?> operation);

    void done(T response);

    void failed(Status status);

    /** The answer of a unary call. */
    static <T> RpcAnswer<T> unary(StreamObserver<T> out) {
        ServerCallStreamObserver<T> call = (ServerCallStreamObserver<T>) out;
        // With a handler, an answer to a call that was cancelled is dropped instead of thrown back at the storage's
        // thread.
        call.setOnCancelHandler(() -> {});
        return new RpcAnswer<>() {
            @Override
            public void begun(CompletionStage<?> operation) {
                call.setOnCancelHandler(() -> operation.toCompletableFuture().cancel(false));
            }

            @Override
            public void done(T response) {
                out.onNext(response);
                out.onCompleted();
            }

            @Override
            public void failed(Status status) {
                out.onError(StatusProto.toStatusRuntimeException(status));
            }
        };
    }
}
