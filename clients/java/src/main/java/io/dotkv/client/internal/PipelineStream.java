package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.replication.v1.Failure;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One pipeline from its opening to its end.
 *
 * <p>The node gives up each operation at its timeout. When it does not even say so, it stands still: then the stream is
 * cancelled, so that what was sent into it does not pile up. A stream that has nothing to do is closed, since it takes
 * memory of the node and of the user's quota.
 *
 * <p>Threading: the I/O thread.
 */
final class PipelineStream<Q, R> extends ClientCall.Listener<R> {
    /** So long after its timeout the node's own account of an operation may still come. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SWEEP_MILLIS = 50;

    private record Waiting(Call<?, ?> call, long deadlineNanos, CompletableFuture<Object> answer) {}

    private final PipelineProtocol<Q, R> protocol;
    private final Endpoint endpoint;
    private final Channel channel;
    private final EventLoop loop;
    private final SentMark mark = new SentMark();
    private final ClientCall<Q, R> rpc;
    private final Future<?> sweeps;
    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private long lastId;
    private long quietSinceNanos = System.nanoTime();
    private boolean owesAnswers;
    private boolean hasAnswered;
    private boolean isRefused;
    private boolean isEnded;

    PipelineStream(PipelineProtocol<Q, R> protocol, Endpoint endpoint, Channel channel, EventLoop loop) {
        this.protocol = protocol;
        this.endpoint = endpoint;
        this.channel = channel;
        this.loop = loop;
        rpc = channel.newCall(
                protocol.method(), CallOptions.DEFAULT.withExecutor(loop).withStreamTracerFactory(mark));
        sweeps = loop.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        rpc.start(this, new Metadata());
        rpc.request(Integer.MAX_VALUE);
    }

    /** Whether the node has no such pipeline, or no room for one. Single calls do its work for a while. */
    boolean isRefused() {
        return isRefused;
    }

    /** Whether another stream should take its place. */
    boolean isOver() {
        return isEnded && (!isRefused || System.nanoTime() - quietSinceNanos > IDLE_NANOS);
    }

    @SuppressWarnings("unchecked")
    <T> CompletableFuture<T> send(Call<?, T> call, long timeoutNanos) {
        long now = System.nanoTime();
        if (!owesAnswers) {
            owesAnswers = true;
            quietSinceNanos = now;
        }
        Waiting operation = new Waiting(call, now + timeoutNanos, new CompletableFuture<>());
        waiting.put(++lastId, operation);
        long millis = Math.min(Integer.MAX_VALUE, Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeoutNanos)));
        rpc.sendMessage(protocol.wrap(lastId, (int) millis, call.request()));
        return (CompletableFuture<T>) operation.answer;
    }

    @Override
    public void onMessage(R response) {
        Waiting operation = waiting.remove(protocol.idOf(response));
        hasAnswered = true;
        owesAnswers = !waiting.isEmpty();
        quietSinceNanos = System.nanoTime();
        if (operation == null) {
            return;
        }
        Message result = protocol.unwrap(response);
        if (result instanceof Failure failure) {
            operation.answer.completeExceptionally(CallFailed.ofOperation(endpoint, operation.call.kind(), failure));
        } else {
            operation.answer.complete(result);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        Status why = status.isOk() ? Status.UNAVAILABLE.withDescription("the node closed the stream") : status;
        RuntimeException thrown = why.asRuntimeException(trailers);
        CallFailed ofOpening = CallFailed.ofCall(endpoint, CallFailed.Kind.WRITE, mark.sent(), thrown);
        boolean didNothing = !hasAnswered && (ofOpening.isNotOffered() || ofOpening.isExplained());
        isRefused = didNothing && (ofOpening.isNotOffered() || ofOpening.code() == Status.Code.RESOURCE_EXHAUSTED);
        for (Waiting operation : end()) {
            if (isRefused) {
                sendAlone(operation);
            } else {
                CallFailed failure = CallFailed.ofCall(endpoint, operation.call.kind(), mark.sent(), thrown);
                operation.answer.completeExceptionally(didNothing ? failure : failure.ofWholeStream());
            }
        }
    }

    private void sendAlone(Waiting operation) {
        long left = Math.max(1, operation.deadlineNanos - System.nanoTime());
        if (!operation.answer.isDone()) {
            Stages.forward(
                    new UnaryAttempt<>(operation.call, endpoint, loop).start(channel, left, left), operation.answer);
        }
    }

    private List<Waiting> end() {
        isEnded = true;
        sweeps.cancel(false);
        List<Waiting> left = List.copyOf(waiting.values());
        waiting.clear();
        return left;
    }

    private void sweep() {
        long now = System.nanoTime();
        List<Waiting> overdue = new ArrayList<>();
        waiting.values().removeIf(operation -> now - operation.deadlineNanos > GRACE_NANOS && overdue.add(operation));
        // What waits for a connection would be sent with it, after its failure was told as not applied.
        boolean standsStill = !overdue.isEmpty() && (!mark.sent() || now - quietSinceNanos > SILENCE_NANOS);
        if (standsStill || (waiting.isEmpty() && now - quietSinceNanos > IDLE_NANOS)) {
            overdue.addAll(end());
            if (owesAnswers) {
                rpc.cancel("the node does not respond", null);
            } else {
                rpc.halfClose();
            }
        }
        for (Waiting operation : overdue) {
            operation.answer.completeExceptionally(CallFailed.ofSilence(endpoint, operation.call.kind(), mark.sent()));
        }
    }
}
