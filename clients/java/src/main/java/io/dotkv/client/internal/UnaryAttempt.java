package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.client.call.Endpoint;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One attempt as a call of its own. Its listener runs on the I/O thread. */
final class UnaryAttempt<Q extends Message, R> extends ClientCall.Listener<R> {
    private static final Metadata.Key<String> COORDINATOR =
            Metadata.Key.of("dotkv-coordinator", Metadata.ASCII_STRING_MARSHALLER);

    private final CompletableFuture<R> answer = new CompletableFuture<>();
    private final SentMark mark = new SentMark();
    private final Call<Q, R> call;
    private final Endpoint endpoint;
    private final ScheduledExecutorService loop;
    private @Nullable String coordinator;
    private @Nullable R message;

    UnaryAttempt(Call<Q, R> call, Endpoint endpoint, ScheduledExecutorService loop) {
        this.call = call;
        this.endpoint = endpoint;
        this.loop = loop;
    }

    /** When the patience ends before the timeout, a read is given up, and a write if no connection has taken it. */
    CompletableFuture<R> start(Channel channel, long timeoutNanos, long patienceNanos) {
        ClientCall<Q, R> rpc = channel.newCall(
                call.method(),
                CallOptions.DEFAULT
                        .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                        .withExecutor(loop)
                        .withStreamTracerFactory(mark));
        rpc.start(this, new Metadata());
        rpc.request(2);
        rpc.sendMessage(call.request());
        rpc.halfClose();
        Future<?> impatience = patienceNanos < timeoutNanos
                ? loop.schedule(() -> giveUp(rpc), patienceNanos, TimeUnit.NANOSECONDS)
                : null;
        var unused = answer.whenComplete((value, thrown) -> {
            if (impatience != null) {
                impatience.cancel(false);
            }
            if (answer.isCancelled()) {
                rpc.cancel("cancelled", null);
            }
        });
        return answer;
    }

    private void giveUp(ClientCall<Q, R> rpc) {
        if (call.kind() == CallFailed.Kind.READ || !mark.sent()) {
            rpc.cancel("no answer", null);
            answer.completeExceptionally(CallFailed.ofSilence(endpoint, call.kind(), mark.sent()));
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        coordinator = headers.get(COORDINATOR);
    }

    @Override
    public void onMessage(R received) {
        message = received;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (status.isOk() && message != null) {
            answer.complete(message);
            return;
        }
        Status why = status.isOk() ? Status.INTERNAL.withDescription("the answer has no message") : status;
        CallFailed failure = CallFailed.ofCall(endpoint, call.kind(), mark.sent(), why.asRuntimeException(trailers));
        answer.completeExceptionally(coordinator == null ? failure : failure.takenBy(coordinator));
    }
}
