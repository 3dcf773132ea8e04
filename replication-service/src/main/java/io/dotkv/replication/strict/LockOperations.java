package io.dotkv.replication.strict;

import static io.dotkv.replication.strict.StrictOperations.told;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Result;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Carries out the operations of clients on leases and locks. */
public final class LockOperations {

    /** The last try to get a lock needs some time too. */
    private static final long LAST_TRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Leases leases;
    private final Locks locks;
    private final GroupScan scan;
    private final Clock clock;

    public LockOperations(StrictKeys keys, GroupScan scan) {
        this.scan = scan;
        this.leases = new Leases(keys);
        this.locks = new Locks(keys, leases);
        this.clock = keys.port().clock();
    }

    /** Any thread. */
    public CompletionStage<?> begin(LockOperation<?> operation) {
        return switch (operation) {
            case LockOperation.Grant(long ttlMillis, long deadlineNanos) ->
                told(leases.grant(ttlMillis, deadlineNanos), Result.Done::new);
            case LockOperation.KeepAlive(String lease, long deadlineNanos) ->
                told(leases.keepAlive(lease, deadlineNanos), Result.Done::new);
            case LockOperation.Revoke(String lease, long deadlineNanos) ->
                told(leases.revoke(lease, deadlineNanos), _ -> new Result.Done<>(true));
            case LockOperation.Lock(LockOperation.Claim claim, long waitNanos, long deadlineNanos) -> {
                long leftNanos = deadlineNanos - clock.monotonicNanos() - LAST_TRY_NANOS;
                yield told(locks.acquire(claim, Math.min(waitNanos, leftNanos), deadlineNanos), Result.Done::new);
            }
            case LockOperation.Unlock(Bytes name, String lease, long deadlineNanos) ->
                told(locks.release(name, lease, deadlineNanos), _ -> new Result.Done<>(true));
            case LockOperation.GetHolders(Bytes name, long deadlineNanos) -> locks.holders(name, deadlineNanos);
            case LockOperation.ListLocks(ListRequest page) -> scan.page(locks.taken(page.deadlineNanos()), page);
        };
    }
}
