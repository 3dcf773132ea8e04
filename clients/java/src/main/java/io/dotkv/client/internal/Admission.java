package io.dotkv.client.internal;

import io.dotkv.client.call.ErrorCode;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the calls of a client. So many run at once; the others wait in order, within their time; and those that would
 * exceed the bytes of all are refused.
 *
 * <p>Threading: {@link #submit} on any thread, all else on the I/O thread.
 */
final class Admission {
    private final int maxRunning;
    private final long maxBytes;
    private final EventLoop loop;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<RunningCall<?>> running = new HashSet<>();
    private final Map<RunningCall<?>, Future<?>> waiting = new LinkedHashMap<>();
    private int counted;
    private boolean isClosed;

    Admission(int maxRunning, long maxBytes, EventLoop loop) {
        this.maxRunning = maxRunning;
        this.maxBytes = maxBytes;
        this.loop = loop;
    }

    /** Its future completes after the bytes of the call are free, so that they never count against the next. */
    <T> CompletableFuture<T> submit(RunningCall<T> call) {
        long before = bytes.getAndAdd(call.sizeBytes);
        // One call always fits, however large it is.
        if (before > 0 && before + call.sizeBytes > maxBytes && !call.isUrgent()) {
            bytes.addAndGet(-call.sizeBytes);
            call.abort(
                    "the calls of this client take more than " + maxBytes + " bytes; wait for some before making more.",
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "CLIENT_OVERLOADED");
            return call.result;
        }
        CompletableFuture<T> told = Stages.cancelling(call.result, new CompletableFuture<>());
        Stages.forward(call.result.whenComplete((value, thrown) -> ended(call)), told);
        try {
            loop.execute(() -> admit(call));
        } catch (RejectedExecutionException closed) {
            refuseAsClosed(call);
        }
        return told;
    }

    private void admit(RunningCall<?> call) {
        if (isClosed) {
            refuseAsClosed(call);
        } else if (call.isUrgent() || (counted < maxRunning && waiting.isEmpty())) {
            start(call);
        } else if (!call.result.isDone()) {
            waiting.put(call, loop.schedule(() -> expire(call), call.leftNanos(), TimeUnit.NANOSECONDS));
        }
    }

    private void start(RunningCall<?> call) {
        if (call.result.isDone()) {
            return;
        }
        if (call.leftNanos() <= 0) {
            expire(call);
            return;
        }
        running.add(call);
        counted += call.isUrgent() ? 0 : 1;
        call.start();
    }

    private static void expire(RunningCall<?> call) {
        call.abort("the timeout ended before the client could send the call.", ErrorCode.DEADLINE_EXCEEDED, "DEADLINE");
    }

    /** Any thread, since users cancel. */
    private void ended(RunningCall<?> call) {
        bytes.addAndGet(-call.sizeBytes);
        try {
            loop.execute(() -> remove(call));
        } catch (RejectedExecutionException closed) {
            // Nothing runs any more.
        }
    }

    private void remove(RunningCall<?> call) {
        call.stop();
        Future<?> expiry = waiting.remove(call);
        if (expiry != null) {
            expiry.cancel(false);
        }
        counted -= running.remove(call) && !call.isUrgent() ? 1 : 0;
        while (counted < maxRunning && !waiting.isEmpty()) {
            RunningCall<?> first = waiting.keySet().iterator().next();
            Objects.requireNonNull(waiting.remove(first)).cancel(false);
            start(first);
        }
    }

    /** Fails all calls, also those that come later. */
    void close() {
        isClosed = true;
        List<RunningCall<?>> all = new ArrayList<>(waiting.keySet());
        all.addAll(running);
        all.forEach(Admission::refuseAsClosed);
    }

    private static void refuseAsClosed(RunningCall<?> call) {
        call.abort("the client is closed.", ErrorCode.CANCELLED, "CLIENT_CLOSED");
    }
}
