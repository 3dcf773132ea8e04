package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A part of the memory in which requests reserve bytes, and wait in order if there are none.
 *
 * <p>A reservation is granted while the account is within its limit. The one that takes it beyond the limit has the
 * <i>overdraft</i>: it alone may go on growing, until it is empty or the account is within its limit again. So requests
 * that each hold a part never wait for each other for good, and grants exceed the limit by at most one request.
 * ScyllaDB admits its reads in the same way. While the {@link HeapPool} is full, only those may grow that hold a part.
 *
 * <p>Any thread. A wait ends on the thread that has made room, outside of the lock.
 */
public final class MemoryAccount {
    private final long maxBytes;
    private final HeapPool pool;
    private final LinkedHashSet<Claimant> waiting = new LinkedHashSet<>();
    private volatile long heldBytes;
    private int holders;
    private @Nullable Reservation overdraft;

    private record Claimant(Reservation reservation, long bytes, CompletableFuture<Void> granted) {}

    public MemoryAccount(long maxBytes) {
        this(maxBytes, HeapPool.unbounded());
    }

    MemoryAccount(long maxBytes, HeapPool pool) {
        this.maxBytes = maxBytes;
        this.pool = pool;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /** Whether a new reservation would have to wait. */
    public boolean isFull() {
        return isExceeded() || !pool.admits(heldBytes, maxBytes);
    }

    private boolean isExceeded() {
        return heldBytes > maxBytes;
    }

    public boolean isHalfFull() {
        return heldBytes > maxBytes / 2 || !pool.admits(heldBytes, maxBytes);
    }

    public synchronized int waiters() {
        return waiting.size();
    }

    void wake() {
        List<Claimant> granted;
        synchronized (this) {
            granted = waiting.isEmpty() ? List.of() : grantWaiting();
        }
        granted.forEach(each -> each.granted.complete(null));
    }

    private List<Claimant> grantWaiting() {
        List<Claimant> granted = new ArrayList<>(0);
        while (!waiting.isEmpty() && waiting.getFirst().reservation.tryGrowTo(waiting.getFirst().bytes)) {
            granted.add(waiting.removeFirst());
        }
        // Those who hold a part must not stay behind those who wait for their end.
        if (!isExceeded() || (overdraft != null && !granted.isEmpty())) {
            waiting.removeIf(each ->
                    each.reservation.ownBytes > 0 && each.reservation.tryGrowTo(each.bytes) && granted.add(each));
        }
        return granted;
    }

    private synchronized void withdraw(Claimant claimant) {
        waiting.remove(claimant);
    }

    /** The bytes of one holder. */
    public final class Reservation {
        private volatile long ownBytes;

        public long bytes() {
            return ownBytes;
        }

        /** Makes it at least so large, unless that would have to wait. */
        public boolean tryGrowTo(long bytes) {
            if (bytes <= ownBytes) {
                return true;
            }
            synchronized (MemoryAccount.this) {
                if (ownBytes == 0 ? isFull() : isExceeded() && !equals(overdraft)) {
                    return false;
                }
                count(Math.max(bytes, ownBytes));
                overdraft = isExceeded() ? this : null;
                return true;
            }
        }

        /**
         * Completes when it is at least so large. Cancel the future to give up the wait, and release afterwards,
         * because the bytes may just have been granted.
         */
        public CompletableFuture<Void> growTo(long bytes) {
            Claimant claimant = new Claimant(this, bytes, new CompletableFuture<>());
            synchronized (MemoryAccount.this) {
                if (tryGrowTo(bytes)) {
                    return CompletableFuture.completedFuture(null);
                }
                waiting.add(claimant);
            }
            var _ = claimant.granted.whenComplete((_, _) -> withdraw(claimant));
            return claimant.granted;
        }

        /**
         * Sets its size, whatever the limit. Bytes that are added so must be in memory already, and must leave without
         * waiting for this account.
         */
        public void resize(long bytes) {
            if (bytes == ownBytes) {
                return;
            }
            List<Claimant> granted;
            synchronized (MemoryAccount.this) {
                count(bytes);
                if (!isExceeded() || (bytes == 0 && equals(overdraft))) {
                    overdraft = null;
                }
                granted = waiting.isEmpty() ? List.of() : grantWaiting();
            }
            granted.forEach(each -> each.granted.complete(null));
        }

        public void release() {
            resize(0);
        }

        /** Whether the account is full, and this one has the overdraft or at least the average of all holders. */
        public boolean isInTheWay() {
            synchronized (MemoryAccount.this) {
                return isFull() && (equals(overdraft) || ownBytes >= heldBytes / holders);
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // Each write is under the lock.
        private void count(long bytes) {
            holders += Long.signum(bytes) - Long.signum(ownBytes);
            heldBytes += bytes - ownBytes;
            ownBytes = bytes;
        }
    }
}
