package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** One stream from one endpoint. The first message has a deadline, and later ones if it has heartbeats. One thread. */
final class Following<Q, R> {
    private final Channels channels;
    private final Endpoint endpoint;
    private final MethodDescriptor<Q, R> method;
    private final Duration timeout;
    private boolean answered;

    Following(Channels channels, Endpoint endpoint, MethodDescriptor<Q, R> method, Duration timeout) {
        this.channels = channels;
        this.endpoint = endpoint;
        this.method = method;
        this.timeout = timeout;
    }

    boolean hasAnswered() {
        return answered;
    }

    /** Hands each message to the listener until it wants no more. */
    void run(Q request, Predicate<R> wantsMore, boolean hasHeartbeats) throws CallFailed {
        SentMark mark = new SentMark();
        Context.CancellableContext context = Context.ROOT.withCancellation();
        ScheduledFuture<?> patience = cancelLater(context);
        Context outer = context.attach();
        try {
            CallOptions options = CallOptions.DEFAULT.withStreamTracerFactory(mark);
            Iterator<R> messages =
                    ClientCalls.blockingServerStreamingCall(channels.to(endpoint), method, options, request);
            while (messages.hasNext()) {
                R message = messages.next();
                answered = true;
                patience.cancel(false);
                if (!wantsMore.test(message)) {
                    return;
                }
                patience = hasHeartbeats ? cancelLater(context) : patience;
            }
            throw CallFailed.ofSilence(endpoint, Kind.READ, mark.sent());
        } catch (StatusRuntimeException broken) {
            throw CallFailed.ofCall(endpoint, Kind.READ, mark.sent(), broken);
        } finally {
            context.detach(outer);
            context.cancel(null);
        }
    }

    private ScheduledFuture<?> cancelLater(Context.CancellableContext context) {
        return channels.loop().schedule(() -> context.cancel(null), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
