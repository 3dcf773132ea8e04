package io.dotkv.storage.grpc;

import com.google.protobuf.Message;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.grpc.codec.StorageStatus;
import io.dotkv.wire.UnaryReply;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a unary rpc: decodes the request, calls the layer, and encodes the outcome or maps it to a status. */
final class Answering {
    private static final Logger LOG = LoggerFactory.getLogger(Answering.class);

    private Answering() {}

    /**
     * The handler of an rpc.
     *
     * @param call decodes a request and begins the call
     * @param done makes the response to a request that was done
     */
    static <Q, M, T> ServerMethodDefinition<Q, M> of(
            MethodDescriptor<Q, M> method,
            UnaryReply.Decode<Q, CompletionStage<Outcome<T>>> call,
            BiFunction<Q, T, M> done) {
        return ServerMethodDefinition.create(
                method,
                ServerCalls.asyncUnaryCall((request, observer) -> begin(observer, request, call, outcome -> {
                    switch (outcome) {
                        case Outcome.Done<T>(T value) -> send(observer, done.apply(request, value));
                        case Outcome.Refused<T>(Refusal refusal) -> refuse(method, observer, refusal);
                        case Outcome.Unknown<T>(String reason) -> observer.onError(StorageStatus.unknown(reason));
                    }
                })));
    }

    private static <Q, T> void begin(
            StreamObserver<?> observer,
            Q request,
            UnaryReply.Decode<Q, CompletionStage<Outcome<T>>> call,
            Consumer<Outcome<T>> answer) {
        AtomicBoolean cancelled = new AtomicBoolean();
        AtomicReference<@Nullable CompletionStage<?>> begun = new AtomicReference<>();
        if (observer instanceof ServerCallStreamObserver<?> serverCall) {
            // With a handler, an answer to a call that was cancelled is dropped instead of throwing.
            serverCall.setOnCancelHandler(() -> {
                cancelled.set(true);
                giveUp(begun.get());
            });
        }
        try {
            CompletionStage<Outcome<T>> stage = call.decode(request);
            begun.set(stage);
            if (cancelled.get()) {
                giveUp(stage);
            }
            var _ = stage.whenComplete((outcome, failure) -> {
                if (failure == null) {
                    answer.accept(outcome);
                } else if (!cancelled.get()) {
                    fail(observer, failure);
                }
            });
        } catch (MalformedException e) {
            observer.onError(StorageStatus.of(e));
        } catch (RuntimeException e) {
            fail(observer, e);
        }
    }

    /** Nobody waits any more: what is not begun is not to be. */
    private static void giveUp(@Nullable CompletionStage<?> stage) {
        if (stage != null) {
            stage.toCompletableFuture().cancel(false);
        }
    }

    private static <M> void refuse(MethodDescriptor<?, M> method, StreamObserver<M> observer, Refusal refusal) {
        PrototypeMarshaller<M> kind = (PrototypeMarshaller<M>) method.getResponseMarshaller();
        StorageStatus.refusing((Message) Objects.requireNonNull(kind.getMessagePrototype()), refusal)
                .map(kind.getMessageClass()::cast)
                .ifPresentOrElse(
                        response -> send(observer, response), () -> observer.onError(StorageStatus.of(refusal)));
    }

    private static <M> void send(StreamObserver<M> observer, M message) {
        observer.onNext(message);
        observer.onCompleted();
    }

    private static void fail(StreamObserver<?> observer, Throwable failure) {
        LOG.error("The storage failed to answer a call; its outcome is unknown.", failure);
        observer.onError(Status.INTERNAL
                .withDescription("the storage failed to answer; the outcome is unknown: " + failure)
                .asException());
    }
}
