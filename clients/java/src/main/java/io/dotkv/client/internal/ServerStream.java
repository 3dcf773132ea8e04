package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One stream of answers from one node. A message is taken from the connection only when it is asked for, so flow
 * control holds the node back and a slow reader takes no memory.
 *
 * <p>Threading: any thread, with one {@link #next} at a time. The state is that of the I/O thread.
 */
public final class ServerStream<R> implements AutoCloseable {
    private final Caller caller;
    private final Endpoint endpoint;
    private final SentMark mark = new SentMark();
    private final AtomicReference<@Nullable Throwable> end = new AtomicReference<>();
    private volatile Runnable unregister = () -> {};
    private volatile CompletableFuture<R> wanted = new CompletableFuture<>();
    private @Nullable ClientCall<?, R> rpc;

    private ServerStream(Caller caller, Endpoint endpoint) {
        this.caller = caller;
        this.endpoint = endpoint;
    }

    public static <Q, R> ServerStream<R> open(
            Caller caller, Endpoint endpoint, MethodDescriptor<Q, R> method, Q request) {
        ServerStream<R> stream = new ServerStream<>(caller, endpoint);
        stream.unregister = caller.onClose(() -> stream.end(clientClosed()));
        stream.onLoop(() -> stream.start(method, request));
        return stream;
    }

    /** The failure of what runs when its client is closed. */
    public static NotAppliedException clientClosed() {
        return new NotAppliedException("the client is closed.", ErrorCode.CANCELLED, "CLIENT_CLOSED", null);
    }

    private <Q> void start(MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = caller.channel(endpoint)
                .newCall(
                        method,
                        CallOptions.DEFAULT.withExecutor(caller.scheduler()).withStreamTracerFactory(mark));
        rpc = call;
        call.start(new Answers(), new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    /**
     * The next message. It fails with {@link CallFailed} when the stream breaks, ends, or is silent for so long, and
     * with {@link #clientClosed}. Cancelling it closes the stream.
     */
    public CompletableFuture<R> next(Duration patience) {
        CompletableFuture<R> message = new CompletableFuture<>();
        wanted = message;
        Throwable ended = end.get();
        if (ended != null) {
            message.completeExceptionally(ended);
        } else {
            onLoop(() -> ask(message, patience));
        }
        return message;
    }

    private void ask(CompletableFuture<R> message, Duration patience) {
        Future<?> silence =
                caller.scheduler().schedule(this::close, TimeUnit.NANOSECONDS.convert(patience), TimeUnit.NANOSECONDS);
        var unused = message.whenComplete((value, thrown) -> {
            silence.cancel(false);
            if (thrown != null) {
                close();
            }
        });
        Objects.requireNonNull(rpc).request(1);
    }

    @Override
    public void close() {
        end(CallFailed.ofSilence(endpoint, CallFailed.Kind.READ, mark.sent()));
    }

    private void end(Throwable why) {
        if (end.compareAndSet(null, why)) {
            unregister.run();
            onLoop(() -> {
                if (rpc != null) {
                    rpc.cancel("closed", null);
                }
            });
            wanted.completeExceptionally(why);
        }
    }

    private void onLoop(Runnable task) {
        try {
            caller.scheduler().execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException failure) {
                    end(failure);
                }
            });
        } catch (RejectedExecutionException closed) {
            end(clientClosed());
        }
    }

    private final class Answers extends ClientCall.Listener<R> {
        @Override
        public void onMessage(R message) {
            wanted.complete(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                close();
            } else {
                end(CallFailed.ofCall(
                        endpoint, CallFailed.Kind.READ, mark.sent(), status.asRuntimeException(trailers)));
            }
        }
    }
}
