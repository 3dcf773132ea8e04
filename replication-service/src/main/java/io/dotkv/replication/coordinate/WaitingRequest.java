package io.dotkv.replication.coordinate;

import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A request in the line of a {@link RequestAdmission}. It is refused after three quarters of its time, because a write
 * that began later would risk an unknown outcome.
 */
public final class WaitingRequest<T> extends Timers.Alarm {
    final long sizeBytes;
    private final RequestPorts port;
    private final Failure refusal;
    private final Supplier<CompletionStage<Result<T>>> begin;
    private final CompletableFuture<Result<T>> result = new CompletableFuture<>();
    private final Span parent = Span.current();

    private WaitingRequest(
            RequestPorts port, long sizeBytes, Failure refusal, Supplier<CompletionStage<Result<T>>> begin) {
        this.port = port;
        this.sizeBytes = sizeBytes;
        this.refusal = refusal;
        this.begin = begin;
    }

    /**
     * Takes a request that was not admitted, and lets it wait if only the limits have kept it out. The stage may be
     * cancelled.
     *
     * @param begin begins the request, which is admitted by then
     */
    public static <T> CompletionStage<Result<T>> after(
            Failure refusal,
            RequestPorts port,
            long sizeBytes,
            long deadlineNanos,
            Supplier<CompletionStage<Result<T>>> begin) {
        if (refusal.reason() != Failure.Reason.OVERLOADED) {
            return Result.refused(refusal);
        }
        WaitingRequest<T> waiting = new WaitingRequest<>(port, sizeBytes, refusal, begin);
        if (!port.admission().join(waiting)) {
            return Result.refused(refusal);
        }
        port.timers().set(waiting, deadlineNanos - (deadlineNanos - port.clock().monotonicNanos()) / 4);
        var _ = waiting.result.whenComplete((_, _) -> {
            port.timers().stop(waiting);
            port.admission().withdraw(waiting);
        });
        return waiting.result;
    }

    /** Begins in a task of its own, because the request that has made room may still hold locks. */
    void admitted() {
        port.timers().run(this::start, 0);
    }

    private void start() {
        try (var _ = parent.enter()) {
            HeldRequest.relay(begin.get(), result);
        }
    }

    @Override
    protected void ring() {
        if (port.admission().withdraw(this)) {
            result.complete(new Result.NotApplied<>(refusal));
        }
    }
}
