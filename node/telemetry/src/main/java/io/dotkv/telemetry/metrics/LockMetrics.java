package io.dotkv.telemetry.metrics;

import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** Measures the calls that ask for a lock. */
final class LockMetrics implements ServerInterceptor {
    private final DoubleHistogram waits;
    private final LongAdder waiting = new LongAdder();

    private enum Outcome {
        ACQUIRED,
        HELD,
        FAILED,
        CANCELLED
    }

    LockMetrics(Metrics metrics) {
        waits = metrics.histogram(
                "dotkv.lock.wait", "s", "Time for which a call has asked for a lock.", Metrics.SECONDS);
        metrics.gauge("dotkv.lock.waiters", "", "Calls that ask for a lock at this node.", waiting::doubleValue);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor()
                .getFullMethodName()
                .equals(LockServiceGrpc.getLockMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        Waiter<Q, R> waiter = new Waiter<>(call);
        waiting.increment();
        Context.current().addListener(ended -> waiter.end(Outcome.CANCELLED), Runnable::run);
        return next.startCall(waiter, headers);
    }

    private final class Waiter<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean isOver = new AtomicBoolean();

        Waiter(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendMessage(R message) {
            end(((LockResponse) message).getAcquired() ? Outcome.ACQUIRED : Outcome.HELD);
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(Outcome.FAILED);
            super.close(status, trailers);
        }

        void end(Outcome outcome) {
            if (isOver.compareAndSet(false, true)) {
                waiting.decrement();
                waits.record(Metrics.secondsSince(startNanos), Metrics.label("outcome", outcome));
            }
        }
    }
}
