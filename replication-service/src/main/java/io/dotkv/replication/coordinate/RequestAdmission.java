package io.dotkv.replication.coordinate;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.MemoryAccount;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Admits requests up to a limit on their number and bytes, and lets others wait in line. Small requests may exceed the
 * bytes by an eighth, and pass the line. Large ones also wait while the {@link HeapPool} is full. A request that is
 * admitted leaves when it is answered, and is done when the last of its calls to storages has ended, which may be
 * later: a replica that hangs must not keep out requests that the others can answer.
 *
 * <p>Any thread.
 */
public final class RequestAdmission {
    private static final int MAX_WAITING = 10_000;

    private final LinkedHashSet<WaitingRequest<?>> line = new LinkedHashSet<>();
    private final ByteBudget waitingBytes;
    private volatile boolean hasLine;
    private volatile int maxRequests;
    private final AtomicInteger requests = new AtomicInteger();
    private final ByteBudget bytes;
    private final MemoryAccount replies;
    private final HeapPool pool;
    private final AtomicInteger running = new AtomicInteger();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean closed;

    public RequestAdmission(int maxRequests, long maxBytes) {
        this(maxRequests, maxBytes, HeapPool.unbounded());
    }

    public RequestAdmission(int maxRequests, long maxBytes, HeapPool pool) {
        this.maxRequests = maxRequests;
        this.pool = pool;
        this.bytes = pool.budget(maxBytes);
        this.waitingBytes = pool.budget(maxBytes);
        this.replies = pool.account(maxBytes / 2);
        pool.onWake(this::admitWaiting);
    }

    /** For the rows of strict keys, and the replies to admitted commands whose callers have reserved nothing. */
    public MemoryAccount replies() {
        return replies;
    }

    /** Changes the limit on the number of requests. Those that were admitted stay. */
    public void limit(int max) {
        maxRequests = max;
        admitWaiting();
    }

    /** Lets a request in unless a limit is reached or it is closed; then nothing is counted. */
    public boolean enter(long requestBytes) {
        return (!hasLine || requestBytes <= ByteBudget.SMALL_BYTES)
                && take(requestBytes)
                && enterUnlessClosed(requestBytes);
    }

    private boolean take(long requestBytes) {
        if (requests.incrementAndGet() <= maxRequests) {
            if (requestBytes <= ByteBudget.SMALL_BYTES
                    && bytes.heldBytes() + requestBytes - bytes.maxBytes() <= bytes.maxBytes() / 8) {
                bytes.add(requestBytes);
                return true;
            } else if (pool.admits(bytes.heldBytes(), bytes.maxBytes()) && bytes.tryTake(requestBytes)) {
                return true;
            }
        }
        requests.decrementAndGet();
        return false;
    }

    /** False if the line is full too, or if the request could never fit. */
    boolean join(WaitingRequest<?> request) {
        synchronized (line) {
            if (line.size() == MAX_WAITING || waitingBytes.heldBytes() + request.sizeBytes > bytes.maxBytes()) {
                return false;
            }
            line.add(request);
            waitingBytes.add(request.sizeBytes);
            hasLine = true;
        }
        admitWaiting();
        return true;
    }

    /** False if the request has left the line before. */
    boolean withdraw(WaitingRequest<?> request) {
        boolean wasWaiting = remove(request);
        if (wasWaiting) {
            admitWaiting();
        }
        return wasWaiting;
    }

    private boolean remove(WaitingRequest<?> request) {
        synchronized (line) {
            boolean wasWaiting = line.remove(request);
            waitingBytes.release(wasWaiting ? request.sizeBytes : 0);
            hasLine = !line.isEmpty();
            return wasWaiting;
        }
    }

    /** Those who were waiting when it was closed still get their turn. */
    private void admitWaiting() {
        while (hasLine) {
            WaitingRequest<?> first;
            synchronized (line) {
                if (line.isEmpty() || !take(line.getFirst().sizeBytes)) {
                    return;
                }
                first = line.getFirst();
                remove(first);
                running.incrementAndGet();
            }
            first.admitted();
        }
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
        admitWaiting();
    }

    /** A request that is in begins once more, and will be {@linkplain #done done} twice. */
    void again() {
        running.incrementAndGet();
    }

    /** A request was answered. */
    public void leave(long requestBytes) {
        bytes.release(requestBytes);
        requests.decrementAndGet();
        admitWaiting();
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
