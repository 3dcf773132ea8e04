package io.dotkv.bench;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** The server's side of a stream of the floor. It asks for all messages at once, which is cheaper than for each. */
final class FloorStream {
    private FloorStream() {}

    static <Q, R> StreamObserver<Q> of(StreamObserver<R> answers, Consumer<Q> taker) {
        ServerCallStreamObserver<R> call = (ServerCallStreamObserver<R>) answers;
        // With a handler, an answer to a caller that has gone is dropped, and does not throw.
        call.setOnCancelHandler(() -> {});
        call.disableAutoRequest();
        call.request(Integer.MAX_VALUE);
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                taker.accept(request);
            }

            @Override
            public void onError(Throwable broken) {
                // The caller has gone; there is nobody to tell.
            }

            @Override
            public void onCompleted() {
                answers.onCompleted();
            }
        };
    }
}
