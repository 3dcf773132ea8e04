package io.dotkv.replication.coordinate;

import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Topology;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A request that waits because too few replicas are reachable. It begins as soon as enough can, and otherwise, to be
 * refused, after {@link #LONGEST_NANOS} or half of its time. After a network partition has healed, the streams to the
 * other storages need part of a second to reconnect, and requests of that time can be served.
 *
 * <p>It counts as admitted, and leaves the admission when its caller has given it up before it has begun.
 */
public final class HeldRequest<T> extends Timers.Alarm {
    public static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Operation.Coordinated request;
    private final Topology topology;
    private final Function<Topology, CompletionStage<T>> begin;
    private final RequestPorts port;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long untilNanos;
    private final Span parent = Span.current();
    private final Span waiting = parent.child("wait for replicas");

    private HeldRequest(
            Operation.Coordinated request,
            Topology topology,
            Function<Topology, CompletionStage<T>> begin,
            RequestPorts port,
            long nowNanos) {
        this.request = request;
        this.topology = topology;
        this.begin = begin;
        this.port = port;
        this.untilNanos = nowNanos + Math.min(LONGEST_NANOS, (request.deadlineNanos() - nowNanos) / 2);
    }

    /**
     * Holds a request that was admitted until enough replicas can be reached. The stage may be cancelled, by a caller
     * that has given the request up.
     *
     * @param begin begins the request on the newest topology
     */
    public static <T> CompletionStage<T> hold(
            Operation.Coordinated request,
            Topology topology,
            Function<Topology, CompletionStage<T>> begin,
            RequestPorts port) {
        long nowNanos = port.clock().monotonicNanos();
        HeldRequest<T> held = new HeldRequest<>(request, topology, begin, port, nowNanos);
        port.timers().set(held, nowNanos + LOOK_NANOS);
        return held.result;
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        if (result.isCancelled()) {
            waiting.end();
            port.admission().leave(request.sizeBytes());
            port.admission().done();
        } else if (untilNanos - nowNanos <= 0
                || newest().hasEnough(request)
                || !newest().awaitsReplicas(request.level())
                || port.admission().isClosed()) {
            waiting.end();
            try (var _ = parent.enter()) {
                relay(begin.apply(newest()), result);
            }
        } else {
            port.timers().set(this, nowNanos + LOOK_NANOS);
        }
    }

    private Topology newest() {
        Topology newest = port.topology().get();
        return newest == null ? topology : newest;
    }

    /** Ends the result as the request that has begun, and cancels that with the result. */
    static <T> void relay(CompletionStage<T> begun, CompletableFuture<T> result) {
        var _ = begun.whenComplete((answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else {
                result.completeExceptionally(failure);
            }
        });
        var _ = Result.cancelling(begun, result);
    }
}
