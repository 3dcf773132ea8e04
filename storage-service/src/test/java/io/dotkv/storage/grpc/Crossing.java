package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A client, and a server that gives the answer that the test has set. */
final class Crossing extends ScriptedStorage implements ServerInterceptor {
    private final InProcess both = new InProcess(ExchangeSettings.defaults(), Runnable::run);
    private final List<Call> sent = new ArrayList<>();
    private Outcome<?> outcome = Outcome.unknown("not scripted");

    Crossing() {
        both.startServer(
                () -> ServerInterceptors.intercept(InProcess.service(this, both.ports(), both.settings), this));
        both.time.runUntil(both.remote::isReachable, 5 * InProcess.SECOND);
    }

    long deadlineNanos() {
        return both.in(InProcess.SECOND);
    }

    StorageServiceGrpc.StorageServiceBlockingStub stub() {
        return StorageServiceGrpc.newBlockingStub(both.channel);
    }

    /** Sends a message on a stream of its own, and returns the reply. */
    Reply exchange(Call call) {
        List<Reply> replies = new ArrayList<>();
        StreamObserver<ExchangeRequest> stream = StorageServiceGrpc.newStub(both.channel)
                .exchange(new StreamObserver<>() {
                    @Override
                    public void onNext(ExchangeResponse response) {
                        replies.addAll(response.getRepliesList());
                    }

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onCompleted() {}
                });
        stream.onNext(ExchangeRequest.newBuilder().addCalls(call).build());
        stream.onCompleted();
        return replies.getFirst();
    }

    void answer(Outcome<?> next) {
        outcome = next;
    }

    /** Asserts that the storage gets the call, and the client the answer. Returns the message on the stream. */
    <R> Call cross(StorageCall<R> call, R answer) {
        answer(Outcome.done(answer));
        assertSame(both.remote.call(call).toCompletableFuture().resultNow(), outcome);
        assertSame(others.remove(), call);
        return sent.getLast();
    }

    private static void assertSame(Object actual, Object expected) {
        assertThat(actual)
                .hasSameClassAs(expected)
                .usingRecursiveComparison()
                .withEqualsForType((one, other) -> one.encode().equals(other.encode()), PackedWrites.class)
                .withEqualsForType((one, other) -> one.encode().equals(other.encode()), CommittedProgram.class)
                .withEqualsForType((one, other) -> one.encode().equals(other.encode()), CommandBatch.class)
                .withEqualsForType(Bytes::equals, Bytes.class)
                .withEqualsForType(Key::equals, Key.class)
                .isEqualTo(expected);
    }

    @Override
    @SuppressWarnings("unchecked") // Each test gives the answer that fits its call.
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        others.add(call);
        return CompletableFuture.completedFuture((Outcome<R>) outcome);
    }

    @Override
    public <Q, M> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, M> call, Metadata headers, ServerCallHandler<Q, M> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof ExchangeRequest request) {
                    sent.addAll(request.getCallsList());
                }
                super.onMessage(message);
            }
        };
    }

    @Override
    public void close() {
        both.close();
    }
}
