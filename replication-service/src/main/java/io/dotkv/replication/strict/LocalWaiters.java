package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The calls of one process that wait for locks. Of each lock only the first one watches it, so a change of the lock
 * costs the same for any number of them.
 *
 * <p>On the scheduler.
 */
final class LocalWaiters {
    /** Tells the places of this process from those of others. */
    final String process;

    /** For locks, their queues and their holders. */
    final GroupWatcher locks;

    /** For the leases of the waiters. They can be many, and must not delay the others. */
    final GroupWatcher leases;

    private final Map<Bytes, List<LockCall>> byLock = new LinkedHashMap<>();

    LocalWaiters(StrictKeys keys) {
        this.process = keys.newName();
        this.locks = new GroupWatcher(keys.port(), TimeUnit.MILLISECONDS.toNanos(100));
        this.leases = new GroupWatcher(keys.port(), TimeUnit.SECONDS.toNanos(1));
    }

    /** Puts a waiter where its ticket belongs. Returns whether it is the first of its lock. */
    boolean add(Bytes lock, LockCall waiter) {
        List<LockCall> waiters = byLock.computeIfAbsent(lock, first -> new ArrayList<>());
        int before = waiters.indexOf(waiter);
        waiters.remove(waiter);
        int at = waiters.size();
        while (at > 0 && waiters.get(at - 1).isBehind(waiter)) {
            at--;
        }
        waiters.add(at, waiter);
        if (before == 0 && at > 0) {
            waiters.getFirst().wake();
        }
        return at == 0;
    }

    void remove(Bytes lock, LockCall waiter) {
        List<LockCall> waiters = byLock.get(lock);
        int at = waiters == null ? -1 : waiters.indexOf(waiter);
        if (waiters == null || at < 0) {
            return;
        }
        waiters.remove(at);
        if (waiters.isEmpty()) {
            byLock.remove(lock);
        } else if (at == 0) {
            waiters.getFirst().wake();
        }
    }
}
