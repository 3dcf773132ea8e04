package io.dotkv.replication.coordinate;

import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.route.Topology;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Begins a request anew that failed because replicas know a newer layout than this node, as soon as this node knows it,
 * too. A write has the same request id then, so that it counts once. It stays admitted.
 */
final class LayoutRetry<T> extends Timers.Alarm {
    private static final long FIRST_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Topology outdated;
    private final Function<Topology, CompletionStage<T>> begin;
    private final Otherwise<T> otherwise;
    private final RequestPorts port;
    private final CompletableFuture<T> result;
    private final Span parent = Span.current();
    private final Span waiting = parent.child("wait for layout");
    private long lookNanos = FIRST_LOOK_NANOS;

    /**
     * What to do when there is no newer layout in time.
     *
     * @param answer the failure
     * @param sizeBytes the bytes with which the request was admitted
     */
    record Otherwise<T>(T answer, long sizeBytes, long deadlineNanos) {}

    /** @param begin begins the request, which leaves the admission when it is answered */
    LayoutRetry(
            Topology outdated,
            Function<Topology, CompletionStage<T>> begin,
            Otherwise<T> otherwise,
            RequestPorts port,
            CompletableFuture<T> result) {
        this.outdated = outdated;
        this.begin = begin;
        this.otherwise = otherwise;
        this.port = port;
        this.result = result;
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        Topology newest = port.topology().get();
        boolean isNewer = newest != null && newest.placement() > outdated.placement();
        boolean isOver =
                result.isDone() || port.admission().isClosed() || nowNanos + lookNanos - otherwise.deadlineNanos >= 0;
        if (isOver) {
            waiting.end();
            port.admission().leave(otherwise.sizeBytes);
            result.complete(otherwise.answer);
            port.admission().done();
        } else if (isNewer) {
            waiting.end();
            try (var _ = parent.enter()) {
                HeldRequest.relay(begin.apply(newest), result);
            }
        } else {
            port.timers().set(this, nowNanos + lookNanos);
            lookNanos = Math.min(2 * lookNanos, LONGEST_LOOK_NANOS);
        }
    }
}
