package io.dotkv.replication.coordinate;

import io.dotkv.kernel.ByteBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Admits requests up to a limit on their number and bytes, and refuses the others. A request that is admitted leaves
 * when it is answered, and is done when the last of its calls to storages has ended, which may be later: a replica that
 * hangs must not keep out requests that the others can answer.
 *
 * <p>Any thread.
 */
public final class RequestAdmission {
    private volatile int maxRequests;
    private final AtomicInteger requests = new AtomicInteger();
    private final ByteBudget bytes;
    private final AtomicInteger running = new AtomicInteger();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean closed;

    public RequestAdmission(int maxRequests, long maxBytes) {
        this.maxRequests = maxRequests;
        this.bytes = new ByteBudget(maxBytes);
    }

    /** Changes the limit on the number of requests. Those that were admitted stay. */
    public void limit(int max) {
        maxRequests = max;
    }

    /** Lets a request in unless a limit is reached or it is closed; then nothing is counted. */
    public boolean enter(long requestBytes) {
        if (requests.incrementAndGet() > maxRequests || !bytes.tryTake(requestBytes)) {
            requests.decrementAndGet();
            return false;
        }
        return enterUnlessClosed(requestBytes);
    }

    /**
     * Lets in, also beyond the limits, what only keeps or finishes the work of earlier requests. False if it is closed.
     */
    public boolean enterFollowUp(long requestBytes) {
        requests.incrementAndGet();
        bytes.add(requestBytes);
        return enterUnlessClosed(requestBytes);
    }

    private boolean enterUnlessClosed(long requestBytes) {
        running.incrementAndGet();
        if (closed) {
            leave(requestBytes);
            done();
            return false;
        }
        return true;
    }

    /**
     * Makes room for so many bytes more, which a request that is in has got hold of; false, and nothing counted, when
     * there is none. A request that is the only one to hold anything has room for whatever it needs: else what is
     * larger could never be read.
     */
    public boolean grow(long moreBytes, long heldBytes) {
        return bytes.tryTake(moreBytes, heldBytes);
    }

    /** Gives back what {@link #grow} counted. */
    public void shrink(long fewerBytes) {
        bytes.release(fewerBytes);
    }

    /** A request that is in begins once more, and will be {@linkplain #done done} twice. */
    void again() {
        running.incrementAndGet();
    }

    /** A request was answered. */
    public void leave(long requestBytes) {
        bytes.release(requestBytes);
        requests.decrementAndGet();
    }

    /** A request that had left has nothing under way any more. */
    public void done() {
        if (running.decrementAndGet() == 0 && closed) {
            drained.complete(null);
        }
    }

    /** Lets nobody in any more. The stage completes when everything that was let in is done. */
    public CompletionStage<Void> close() {
        closed = true;
        if (running.get() == 0) {
            drained.complete(null);
        }
        return drained;
    }

    public boolean isClosed() {
        return closed;
    }

    /** How many requests were admitted and have not been answered. */
    public int inFlight() {
        return requests.get();
    }
}
