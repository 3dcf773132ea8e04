package io.dotkv.client.locks;

import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Locks with fencing tokens. An election is a lock whose holders are the leaders.
 *
 * <pre>{@code
 * try (HeldLock lock = db.locks().lock("report")) {
 *     lock.lost().thenRun(job::stop);
 *     job.run(lock.token());
 * }
 * }</pre>
 *
 * <p>Those that wait get the lock in order of arrival. A wait must reach the cluster at its start, and then outlasts
 * outages. An interruption ends it with the reason {@code INTERRUPTED}, and leaves nothing held. Any thread.
 */
public final class Locks {
    private final AsyncLocks async;

    /** No part of the API. */
    public Locks(Caller caller) {
        this.async = new AsyncLocks(caller);
    }

    /** The same calls without blocking. */
    public AsyncLocks async() {
        return async;
    }

    public HeldLock lock(String name) {
        return lock(name, LockOptions.DEFAULT);
    }

    /** Waits for a lock without a limit. */
    public HeldLock lock(String name, LockOptions options) {
        return await(async.lock(name, options), HeldLock::close);
    }

    /** Gets a lock if it is free. */
    public Optional<HeldLock> tryLock(String name) {
        return tryLock(name, Duration.ZERO);
    }

    public Optional<HeldLock> tryLock(String name, Duration wait) {
        return tryLock(name, wait, LockOptions.DEFAULT);
    }

    /** Waits for a lock. Empty if others had it for all that time; an exception if the time ends in an outage. */
    public Optional<HeldLock> tryLock(String name, Duration wait, LockOptions options) {
        return await(async.tryLock(name, wait, options), lock -> lock.ifPresent(HeldLock::close));
    }

    /** The lock can arrive between an interruption and the cancellation that follows it. */
    private static <T> T await(CompletionStage<T> wait, Consumer<T> release) {
        try {
            return Blocking.await(wait);
        } catch (RuntimeException failure) {
            var unused = wait.thenAccept(release);
            throw failure;
        }
    }

    /** The holders of a lock, the oldest first. None if it is free. */
    public List<LockHolder> holders(String name) {
        return Blocking.await(async.holders(name));
    }

    /** The single steps, with leases that the caller manages. */
    public Leases leases() {
        return new Leases(async.leases());
    }
}
