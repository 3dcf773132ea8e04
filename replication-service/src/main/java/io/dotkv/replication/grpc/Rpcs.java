package io.dotkv.replication.grpc;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.net.HostPort;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.stream.AnswerStream;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.wire.TraceHeaders;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import java.net.InetSocketAddress;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the services for clients share: the context and the deadline of a call, and the way from its request through the
 * client API to its answer. Handlers never block, so they may run on an event loop.
 *
 * @param caller gives the client of the present call, which an interceptor has authenticated
 * @param streams limits the answers of watches and backups that clients have not read
 * @param unsent is told the failures that arise here, when a result cannot be sent
 */
public record Rpcs(
        ClientApi api,
        Supplier<Principal> caller,
        Clock clock,
        ReplicationGrpcSettings settings,
        StreamBudget streams,
        Consumer<Failure> unsent) {

    private static final Logger LOG = LoggerFactory.getLogger(Rpcs.class);
    private static final long MOST_AHEAD_NANOS = 100_000_000;
    private static final long LEAST_AHEAD_NANOS = 40_000_000;

    /** Reads the request of a call that has this deadline. */
    @FunctionalInterface
    public interface Decode<Q, T> {
        Decoded<?, T> decode(Q request, long deadlineNanos);
    }

    /** The handler of a unary call. */
    public <Q, T> ServerCallHandler<Q, T> unary(Decode<Q, T> decode) {
        return unary(_ -> 0, decode);
    }

    /** The same for a request that may wait so long beyond the default deadline. */
    public <Q, T> ServerCallHandler<Q, T> unary(ToLongFunction<Q> waitNanos, Decode<Q, T> decode) {
        return (call, headers) -> ServerCalls.<Q, T>asyncUnaryCall((request, out) -> answer(
                        contextOf(call, headers),
                        decode.decode(request, deadlineNanos(waitNanos.applyAsLong(request))),
                        (ServerCallStreamObserver<T>) out))
                .startCall(call, headers);
    }

    /** The handler of a call with a stream of answers. The value of its operation is the last of them. */
    public <Q, T> ServerCallHandler<Q, T> streaming(BiFunction<Q, AnswerStream<T>, Decoded<?, T>> decode) {
        return (call, headers) -> ServerCalls.<Q, T>asyncServerStreamingCall((request, out) -> {
                    AnswerStream<T> stream = new AnswerStream<>(out, streams, unsent);
                    Future<?> running = serve(
                            contextOf(call, headers), decode.apply(request, stream), stream::finish, stream::fail);
                    var _ = stream.over().thenRun(() -> running.cancel(false));
                })
                .startCall(call, headers);
    }

    private <T> void answer(RequestContext context, Decoded<?, T> request, ServerCallStreamObserver<T> out) {
        // With a handler, an answer to a call that was cancelled is dropped instead of thrown back at the storage's
        // thread.
        out.setOnCancelHandler(() -> {});
        Future<?> running = serve(
                context,
                request,
                response -> {
                    out.onNext(response);
                    out.onCompleted();
                },
                status -> out.onError(StatusProto.toStatusRuntimeException(status)));
        out.setOnCancelHandler(() -> running.cancel(false));
    }

    /** Executes a request. Unless the future is cancelled, one of the consumers is called once, on any thread. */
    <R, T> Future<?> serve(
            RequestContext context, Decoded<R, T> request, Consumer<T> done, Consumer<com.google.rpc.Status> failed) {
        CompletionStage<Result<R>> stage = api.execute(context, request.operation());
        var _ = stage.whenComplete((result, error) -> {
            if (!(error instanceof CancellationException)) {
                switch (error == null ? encode(request, result) : this.<T>defect(request, error)) {
                    case Result.Done<T>(T response) -> done.accept(response);
                    case Result.Failed<T> failure -> failed.accept(request.status(failure));
                }
            }
        });
        return stage.toCompletableFuture();
    }

    <R, T> Result<T> encode(Decoded<R, T> request, Result<R> result) {
        try {
            return request.encode().encode(result);
        } catch (FailureException e) {
            unsent.accept(e.failure());
            return new Result.NotApplied<>(e.failure());
        } catch (RuntimeException e) {
            return defect(request, e);
        }
    }

    private <T> Result<T> defect(Decoded<?, ?> request, Throwable error) {
        LOG.atError()
                .addKeyValue("request_id", request.operation().requestId())
                .setCause(error)
                .log("An operation failed with an internal error.");
        unsent.accept(Failure.INTERNAL);
        return new Result.Unknown<>(Failure.INTERNAL);
    }

    /** While the handler of the call runs. */
    RequestContext contextOf(ServerCall<?, ?> call, Metadata headers) {
        String rpc = call.getMethodDescriptor().getFullMethodName();
        return new RequestContext(caller.get(), () -> peerOf(call), rpc, rpc, TraceHeaders.read(headers));
    }

    private static String peerOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address
                ? new HostPort(address.getHostString(), address.getPort()).toString()
                : "";
    }

    /** How long the current call may still take. */
    public long callNanos() {
        return deadlineNanos(0) - clock.monotonicNanos();
    }

    /** When to end a call: a little before its client does, so that the client gets to know why. */
    private long deadlineNanos(long waitNanos) {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            return clock.monotonicNanos()
                    + Math.min(settings.defaultDeadlineNanos() + waitNanos, settings.maxDeadlineNanos());
        }
        long leftNanos = deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return clock.monotonicNanos() + Math.min(leftNanos - aheadNanos(leftNanos), settings.maxDeadlineNanos());
    }

    /**
     * A twentieth of the time, 0.1 s at most, and what a busy machine needs to send an answer at least; of a very short
     * time a quarter.
     */
    static long aheadNanos(long leftNanos) {
        return Math.min(leftNanos / 4, Math.clamp(leftNanos / 20, LEAST_AHEAD_NANOS, MOST_AHEAD_NANOS));
    }
}
