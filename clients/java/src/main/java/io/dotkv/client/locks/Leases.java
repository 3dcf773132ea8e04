package io.dotkv.client.locks;

import io.dotkv.client.internal.Blocking;
import java.time.Duration;

/**
 * The single steps of locking, for a lease that holds several locks or outlives its process. The caller keeps such a
 * lease alive itself, and closing the client does not end it. Most programs need only {@link Locks}.
 *
 * <p>A lease that has ended is refused with the reason {@code LEASE_NOT_FOUND}. Any thread.
 */
public final class Leases {
    private final AsyncLeases async;

    Leases(AsyncLeases async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncLeases async() {
        return async;
    }

    /** Returns the id of a new lease, which lasts at least so long from the start of the call. */
    public String grant(Duration ttl) {
        return Blocking.await(async.grant(ttl));
    }

    /** Begins the time of a lease again. Returns how long it lasts at least, from the start of the call. */
    public Duration keepAlive(String lease) {
        return Blocking.await(async.keepAlive(lease));
    }

    /** Ends a lease and frees all its locks. Succeeds if it has ended before. */
    public void revoke(String lease) {
        Blocking.await(async.revoke(lease));
    }

    /** Gets a lock for a lease if it is free. */
    public LockResult lock(String lease, String name) {
        return Blocking.await(async.lock(lease, name));
    }

    /**
     * Gets a lock for a lease. A lease keeps its place in the queue if it asks again within a second.
     *
     * @param wait how long to wait if others have it; added to the timeout
     * @param options only the number of holders and the value count
     */
    public LockResult lock(String lease, String name, Duration wait, LockOptions options) {
        return Blocking.await(async.lock(lease, name, wait, options));
    }

    /** Frees a lock. Succeeds if the lease does not hold it. */
    public void unlock(String lease, String name) {
        Blocking.await(async.unlock(lease, name));
    }
}
