package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.LockOperation.Claim;
import io.dotkv.replication.api.LockOperation.Holder;
import io.dotkv.replication.api.LockOperation.Taken;
import io.dotkv.replication.api.LockOperation.Tenure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Locks and elections. {@link LockSlots} has the holders of a lock, {@link LockQueue} those that wait, and a {@link
 * LockCall} takes one call from the second to the first.
 *
 * <p>Any thread.
 */
public final class Locks {

    /** The row of the number that is added to versions to make tokens. A restore raises it. */
    public static final Key TOKEN_OFFSET = KeySpace.RESTORES.row(Bytes.utf8("tokens"));

    private static final int MOST_CALLS = 10_000;

    /** The most that a holder takes in an answer. */
    private static final int HOLDER_BYTES = 540;

    private final StrictKeys keys;
    private final Leases leases;
    private final LockSlots slots;
    private final LocalWaiters waiters;
    private final Semaphore room = new Semaphore(MOST_CALLS);

    public Locks(StrictKeys keys, Leases leases) {
        this.keys = keys;
        this.leases = leases;
        this.slots = new LockSlots(keys, leases);
        this.waiters = new LocalWaiters(keys);
    }

    /**
     * Gets a lock, or waits for it for so long, in order of arrival. Returns the holders; the claim's lease is among
     * them if it has the lock. Cancelling the stage ends the wait.
     */
    public CompletionStage<Result<List<Holder>>> acquire(Claim claim, long waitNanos, long deadlineNanos) {
        if (!room.tryAcquire()) {
            return Result.refused(FailureMessages.overloaded("The call for a lock", MOST_CALLS + " such calls"));
        }
        long untilNanos = keys.port().clock().monotonicNanos() + Math.max(0, waitNanos);
        LockCall waiter =
                new LockCall(keys, leases, slots, waiters, new LockCall.Request(claim, untilNanos, deadlineNanos));
        Timers timers = keys.port().timers();
        var _ = waiter.result.whenComplete((answer, cancelled) -> {
            room.release();
            if (cancelled != null) {
                timers.run(waiter::wake, 0);
            }
        });
        timers.run(waiter::wake, 0);
        return waiter.result;
    }

    /** Gives a lock back, if the lease has it. */
    public CompletionStage<Result<Chosen>> release(Bytes name, String lease, long deadlineNanos) {
        return slots.release(name, lease, deadlineNanos);
    }

    /** The holders of a lock, the oldest first. */
    public CompletionStage<Result<List<Holder>>> holders(Bytes name, long deadlineNanos) {
        return Result.then(slots.read(name, deadlineNanos), lock -> Result.done(lock.holders()));
    }

    /** The query for the locks that are held. */
    GroupScan.Query<Taken> taken(long deadlineNanos) {
        return new GroupScan.Query<>(
                "The list of locks",
                KeySpace.LOCKS,
                name -> Result.then(holders(name, deadlineNanos), holders -> taken(name, holders, deadlineNanos)),
                lock -> lock.name().length()
                        + (long) HOLDER_BYTES * lock.holders().size());
    }

    private CompletionStage<Result<List<Taken>>> taken(Bytes name, List<Holder> holders, long deadlineNanos) {
        if (holders.isEmpty()) {
            return Result.done(List.of());
        }
        List<Tenure> tenures = holders.stream()
                .map(holder -> new Tenure(holder.value(), holder.token()))
                .toList();
        return Result.then(keys.read(KeySpace.WAITERS.row(name), deadlineNanos), queue -> {
            // A lease gives up its place only after it has got the lock.
            long waiters = new LockQueue(queue.group())
                    .places().stream()
                            .filter(place -> holders.stream()
                                    .noneMatch(holder -> holder.lease().equals(place.lease())))
                            .count();
            return Result.done(List.of(new Taken(name, tenures, (int) waiters)));
        });
    }
}
