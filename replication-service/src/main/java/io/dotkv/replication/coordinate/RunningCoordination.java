package io.dotkv.replication.coordinate;

import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.route.Topology;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The shell of one coordination. It passes the answers of storages to it and carries out its effects, of type
 * {@code E}.
 *
 * <p>Answers come on any thread. Only the decision is made under the lock, effects are carried out outside of it. The
 * request is open until its answer was given and each call that it began has ended.
 */
public abstract class RunningCoordination<E> extends Timers.Alarm {
    protected final RequestPorts port;
    protected final Span span;
    private final Span parent = Span.current();
    private long heldBytes;
    private int open = 1;
    private boolean answered;

    /** An effect that begins a call, whose end {@link #closed()} tells. */
    public interface Call {}

    /** An effect that answers the request, which {@link #closed()} tells, too. */
    public interface Reply {}

    /** @param name of its span, which ends with the answer */
    protected RunningCoordination(String name, RequestPorts port) {
        this.span = parent.child(name);
        this.port = port;
    }

    /** A part of a request that is still open. It has the owner's span, and the node waits for it when it stops. */
    RunningCoordination(RunningCoordination<?> owner) {
        this.span = owner.span;
        this.port = owner.port;
        port.admission().again();
    }

    protected abstract void carryOut(E effect);

    /** Whether the answer of a replica may be held in memory, with so many bytes more. Under the lock. */
    protected final boolean hold(long moreBytes) {
        if (!port.admission().grow(moreBytes, heldBytes)) {
            return false;
        }
        heldBytes += moreBytes;
        return true;
    }

    /** Answers the request, which was admitted with so many bytes. */
    protected final <T> void reply(CompletableFuture<T> result, T answer, long sizeBytes) {
        port.timers().stop(this);
        port.admission().leave(sizeBytes);
        span.end();
        try (var _ = parent.enter()) {
            result.complete(answer);
        }
        closed();
    }

    /**
     * Answers a request that has failed; when that was since replicas know a newer layout, it begins anew when this
     * node knows it, too.
     *
     * @param begin begins it anew
     */
    final <T> void replyFailed(
            CompletableFuture<T> result,
            Topology topology,
            LayoutRetry.Otherwise<T> otherwise,
            Function<Topology, CompletionStage<T>> begin) {
        if (!topology.isOutdated()) {
            reply(result, otherwise.answer(), otherwise.sizeBytes());
            return;
        }
        port.timers().stop(this);
        port.admission().again();
        span.fail(Failure.Reason.LAYOUT_CHANGED.name());
        try (var _ = parent.enter()) {
            new LayoutRetry<>(topology, begin, otherwise, port, result).ring();
        }
        closed();
    }

    /** Takes a decision and carries it out. */
    protected final void decide(Supplier<List<E>> decision) {
        List<E> effects;
        synchronized (this) {
            effects = decided(decision);
        }
        carryOutAll(effects);
    }

    /** Takes a decision, sets the alarm unless the request is answered by it or was before, and carries it out. */
    protected final void decide(Supplier<List<E>> decision, long alarmNanos) {
        List<E> effects;
        synchronized (this) {
            effects = decided(decision);
            if (!answered) {
                port.timers().set(this, alarmNanos);
            }
        }
        carryOutAll(effects);
    }

    private void carryOutAll(List<E> effects) {
        if (effects.isEmpty()) {
            return;
        }
        try (var _ = span.enter()) {
            effects.forEach(this::carryOut);
        }
    }

    private List<E> decided(Supplier<List<E>> decision) {
        List<E> effects = decision.get();
        for (E effect : effects) {
            open += effect instanceof Call ? 1 : 0;
            answered |= effect instanceof Reply;
        }
        return effects;
    }

    /** Counts a call that was not begun by an effect. */
    final synchronized void opened() {
        open++;
    }

    /** A call has ended, or the answer was given. */
    protected final void closed() {
        long freedBytes;
        synchronized (this) {
            if (--open > 0) {
                return;
            }
            freedBytes = heldBytes;
        }
        port.admission().shrink(freedBytes);
        port.admission().done();
    }
}
