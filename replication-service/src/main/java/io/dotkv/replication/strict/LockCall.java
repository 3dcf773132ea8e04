package io.dotkv.replication.strict;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.LockOperation.Holder;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.LockQueue.Place;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One call for a lock. It reads its lease, the lock and the queue, and then does one of these:
 *
 * <pre>
 * the lock is    the wait  it
 * its own        any       answers
 * full           is over   answers
 * full           goes on   takes a place, and sleeps until something that it has read changes
 * free for it    any       takes the lock
 * free for those any       sleeps until they have taken it. It removes them if they do not come
 *   before it
 * </pre>
 *
 * <p>So a call without a wait does not pass the queue, and is not refused a lock that nobody takes. {@code
 * docs/internals/decisions/0051-lock-queues-and-expiry.md} has the reasons.
 *
 * <p>On the scheduler.
 */
final class LockCall {
    /** A place outlasts its call by so much, for the next call of the lease. */
    private static final long GRACE_MILLIS = 1_000;

    /** For how long a free lock is kept for a place. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A watch can miss a change when its replica lags. */
    private static final long LONGEST_SLEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    final CompletableFuture<Result<List<Holder>>> result = new CompletableFuture<>();

    private final StrictKeys keys;
    private final Leases leases;
    private final LockSlots slots;
    private final LocalWaiters others;
    private final Request request;
    private final LockOperation.Claim claim;
    private final Key queueRow;

    /** The groups that the last decision depends on. */
    private final Map<Key, Group> seen = new LinkedHashMap<>();

    private final List<Scheduler.Cancellable> alarms = new ArrayList<>();
    private Scheduler.Cancellable leaseAlarm = () -> {};
    private long leaseVersion;
    private long ticket = LockQueue.NO_TICKET;

    /** Of its key in the queue; 0 while this call has not written it. */
    private long placeVersion;

    private Turn turn = Turn.NONE;
    private boolean hasLockMoved;
    private boolean isAwake;

    /** What was asked for. */
    record Request(LockOperation.Claim claim, long untilNanos, long deadlineNanos) {}

    /** Since when a version of the lock has been free for another lease. */
    private record Turn(String lease, long lockVersion, long sinceNanos) {
        static final Turn NONE = new Turn("", 0, 0);
    }

    LockCall(StrictKeys keys, Leases leases, LockSlots slots, LocalWaiters others, Request request) {
        this.keys = keys;
        this.leases = leases;
        this.slots = slots;
        this.others = others;
        this.request = request;
        this.claim = request.claim;
        this.queueRow = KeySpace.WAITERS.row(claim.name());
    }

    boolean isBehind(LockCall other) {
        return ticket > other.ticket;
    }

    /** Reads again, unless it is doing that. */
    void wake() {
        if (!isAwake) {
            isAwake = true;
            alarms.forEach(Scheduler.Cancellable::cancel);
            alarms.clear();
            look();
        }
    }

    private void look() {
        if (result.isDone()) {
            giveUp();
            return;
        }
        seen.clear();
        then(leases.read(claim.lease(), request.deadlineNanos), lease -> {
            leaseVersion = lease.version();
            if (Leases.isAlive(lease)) {
                then(slots.read(claim.name(), request.deadlineNanos), this::lockRead);
            } else {
                then(Leases.notFound(claim.lease()), never -> {});
            }
        });
    }

    private void lockRead(LockSlots.State lock) {
        seen.putAll(lock.groups());
        if (lock.isHeldBy(claim.lease())) {
            acquired(lock.holders(), placeVersion != 0);
        } else if (lock.holders().size() >= claim.holders() && isOver()) {
            answer(lock.holders());
        } else {
            then(keys.read(queueRow, request.deadlineNanos), read -> queueRead(lock, new LockQueue(read.group())));
        }
    }

    private void queueRead(LockSlots.State lock, LockQueue queue) {
        queue.placeOf(claim.lease()).ifPresent(own -> ticket = Math.min(ticket, own.ticket()));
        if (lock.holders().size() >= claim.holders()) {
            turn = Turn.NONE;
            stay(queue);
            return;
        }
        seen.put(queueRow, queue.group());
        List<Place> ahead = queue.places().stream()
                .filter(place -> place.ticket() < ticket && !lock.isHeldBy(place.lease()))
                .toList();
        int free = claim.holders() - lock.holders().size();
        if (ahead.size() < free) {
            take(lock, queue);
        } else {
            then(leases.read(ahead.stream().limit(free).map(Place::lease).toList(), request.deadlineNanos), read -> {
                read.forEach((lease, group) -> seen.put(Leases.row(lease), group));
                List<String> ended = read.keySet().stream()
                        .filter(lease -> !Leases.isAlive(read.getOrDefault(lease, Group.empty(0))))
                        .toList();
                if (ended.isEmpty()) {
                    yieldTo(ahead.getFirst(), lock, queue);
                } else {
                    remove(ended);
                }
            });
        }
    }

    /** The lock is free, and it is the turn of another. */
    private void yieldTo(Place first, LockSlots.State lock, LockQueue queue) {
        long nowNanos = nowNanos();
        if (!turn.lease.equals(first.lease())
                || turn.lockVersion != lock.group().version()) {
            hasLockMoved |=
                    !turn.equals(Turn.NONE) && turn.lockVersion != lock.group().version();
            turn = new Turn(first.lease(), lock.group().version(), nowNanos);
        }
        if (nowNanos - turn.sinceNanos >= TURN_NANOS) {
            // Another process that misses a turn has probably ended, with all its calls.
            remove(queue.places().stream()
                    .filter(place -> place.equals(first)
                            || (place.process().equals(first.process())
                                    && !first.process().equals(others.process)))
                    .map(Place::lease)
                    .toList());
        } else if (nowNanos - lastNanos() < 0) {
            stay(queue);
        } else if (hasLockMoved) {
            answer(lock.holders());
        } else {
            take(lock, queue);
        }
    }

    private void remove(List<String> absent) {
        then(keys.write(queueRow, LockQueue.remove(absent), request.deadlineNanos), removed -> look());
    }

    private void take(LockSlots.State lock, LockQueue queue) {
        if (result.isDone()) {
            giveUp();
            return;
        }
        then(slots.take(claim, lock, request.deadlineNanos), holders -> {
            if (holders.isPresent()) {
                acquired(holders.get(), queue.placeOf(claim.lease()).isPresent());
            } else {
                look();
            }
        });
    }

    /** The place goes before the answer. The next call of the lease would find it, and pass all others. */
    private void acquired(List<Holder> holders, boolean hasPlace) {
        if (hasPlace) {
            var _ = keys.write(queueRow, LockQueue.remove(List.of(claim.lease())), lastCallNanos())
                    .whenComplete((removed, failure) -> execute(() -> answer(holders)));
        } else {
            answer(holders);
        }
    }

    /** Sleeps, with a place if its wait goes on. */
    private void stay(LockQueue queue) {
        boolean isListed = queue.placeOf(claim.lease()).isPresent();
        if (isOver() || result.isDone() || (isListed ? placeVersion != 0 : queue.isFull())) {
            sleep();
            return;
        }
        Transaction join = LockQueue.join(
                new Place(claim.lease(), others.process, ticket),
                TimeUnit.NANOSECONDS.toMillis(Math.max(0, request.untilNanos - nowNanos())) + GRACE_MILLIS);
        then(keys.write(queueRow, join, request.deadlineNanos), joined -> {
            joined.receipt().filter(Receipt::isApplied).ifPresent(receipt -> {
                placeVersion = receipt.version();
                ticket = Math.min(ticket, placeVersion);
            });
            sleep();
        });
    }

    private void sleep() {
        if (result.isDone()) {
            giveUp();
            return;
        }
        long nowNanos = nowNanos();
        boolean isYielding = seen.containsKey(queueRow);
        long sleepNanos = (isOver() && isYielding ? lastNanos() : request.untilNanos) - nowNanos;
        if (others.add(claim.name(), this) || isOver()) {
            seen.forEach((row, group) -> alarms.add(others.locks.watch(row, group.version(), changed -> wake())));
            sleepNanos = Math.min(sleepNanos, Math.min(untilExpiryNanos(), LONGEST_SLEEP_NANOS));
            sleepNanos = isYielding ? Math.min(sleepNanos, turn.sinceNanos + TURN_NANOS - nowNanos) : sleepNanos;
        }
        alarms.add(keys.port().timers().run(this::wake, Math.max(0, sleepNanos)));
        alarms.add(() -> leaseAlarm.cancel());
        watchLease(leaseVersion);
        isAwake = false;
    }

    /** A renewal is no reason to wake. */
    private void watchLease(long version) {
        leaseAlarm = others.leases.watch(Leases.row(claim.lease()), version, lease -> {
            if (Leases.isAlive(lease)) {
                watchLease(lease.version());
            } else {
                wake();
            }
        });
    }

    /** The read at that time makes the key expire, if its proposer has not done so. */
    private long untilExpiryNanos() {
        return seen.values().stream()
                .flatMap(group -> group.entries().values().stream())
                .filter(entry -> entry.ttlMillis() > 0)
                .mapToLong(entry -> TimeUnit.MILLISECONDS.toNanos(entry.ttlMillis() + 1))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private void answer(List<Holder> holders) {
        others.remove(claim.name(), this);
        result.complete(new Result.Done<>(holders));
    }

    /** The call has failed or was cancelled. If its place cannot be removed, it expires. */
    private void giveUp() {
        if (placeVersion == 0) {
            others.remove(claim.name(), this);
            return;
        }
        var _ = keys.write(queueRow, LockQueue.leave(claim.lease(), placeVersion), nowNanos() + TURN_NANOS)
                .whenComplete((left, failure) -> execute(() -> others.remove(claim.name(), this)));
    }

    private <T> void then(CompletionStage<Result<T>> stage, Consumer<T> next) {
        var _ = stage.whenComplete((ended, defect) -> execute(() -> {
            if (ended instanceof Result.Done<T>(T value)) {
                next.accept(value);
                return;
            } else if (ended instanceof Result.Failed<T> failed) {
                result.complete(failed.retyped());
            } else {
                result.completeExceptionally(defect);
            }
            giveUp();
        }));
    }

    private void execute(Runnable task) {
        keys.port().timers().run(task, 0);
    }

    private boolean isOver() {
        return nowNanos() - request.untilNanos >= 0;
    }

    /** Until when it lets others go first, so that it can still end by its deadline. */
    private long lastNanos() {
        return request.untilNanos + (request.deadlineNanos - request.untilNanos) / 2;
    }

    /** The deadline of a write that the answer should not wait long for. */
    private long lastCallNanos() {
        return nowNanos() + Math.min(TURN_NANOS, (request.deadlineNanos - nowNanos()) / 2);
    }

    private long nowNanos() {
        return keys.port().clock().monotonicNanos();
    }
}
