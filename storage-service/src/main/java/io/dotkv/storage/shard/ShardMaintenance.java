package io.dotkv.storage.shard;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.JobKind;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaMaintenance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The background jobs of a shard, and the replicas for which it does them. The {@link JobScheduler} decides their
 * order. Most jobs visit only the replicas that {@linkplain ReplicaMaintenance#isDue may have something due}. The jobs
 * whose timing clients notice, such as the end of latches, look at each replica, which costs a few comparisons.
 *
 * <p>The shard's thread; {@link #own} and {@link #delayNanos} from any.
 */
final class ShardMaintenance {
    private static final int STRIP_ROWS = 100;
    private static final int EXPIRY_ROWS = 1000;
    private static final int DUE_MARKS = 4096;

    private final Clock clock;
    private final JobScheduler scheduler;
    private final AtomicLong latchExpiries = new AtomicLong();
    private volatile List<Replica> replicas = List.of();
    private volatile Consumer<Key> onDamage = _ -> {};
    private volatile ExpiryListener onExpiry = ExpiryListener.NONE;
    private volatile RowListener onRows = RowListener.NONE;

    /** The replicas that the jobs visit in this second, and the list of all replicas from which they were chosen. */
    private List<Replica> due = List.of();

    private List<Replica> dueAmong = List.of();
    private long dueSecond = -1;

    ShardMaintenance(Clock clock) {
        this.clock = clock;
        this.scheduler = new JobScheduler(clock, this::jobOf);
    }

    void onDamage(Consumer<Key> listener) {
        onDamage = listener;
    }

    void onExpiry(ExpiryListener listener) {
        onExpiry = listener;
    }

    void onRows(RowListener listener) {
        onRows = listener;
    }

    void own(Collection<Replica> owned) {
        List<Replica> before = replicas;
        replicas = List.copyOf(owned);
        before.stream().filter(replica -> !owned.contains(replica)).forEach(replica -> {
            replica.proposer().waits().endAll();
            replica.holds().latches().endAll();
        });
    }

    /** When the next step is due, on the monotonic clock. */
    long dueNanos() {
        return scheduler.dueNanos();
    }

    long delayNanos(JobKind kind) {
        return scheduler.delayNanos(kind);
    }

    long latchExpiries() {
        return latchExpiries.get();
    }

    /** Stages a step of the job that is due first. Returns the replicas that have something to write. */
    List<Replica> step() {
        chooseDue();
        scheduler.step(due);
        return changed(due);
    }

    List<Replica> due() {
        return due;
    }

    @SuppressWarnings("ReferenceEquality")
    private void chooseDue() {
        List<Replica> owned = replicas;
        long second = scheduler.second();
        if (second != dueSecond || owned != dueAmong) {
            long nowNanos = clock.monotonicNanos();
            long wallMillis = clock.wallMillis();
            dueSecond = second;
            dueAmong = owned;
            // A replica with changes is due too, because other threads cause changes, such as a new placement.
            due = owned.stream()
                    .filter(replica -> replica.maintenance().isDue(replica.reading(), nowNanos, wallMillis)
                            || replica.hasChanges())
                    .toList();
        }
    }

    /**
     * Makes the next batch store the clock of each replica, when the shard stops. Returns the replicas that have
     * something to write.
     *
     * <p>Most batches store only the log records of their events. A start rebuilds a clock from its last stored copy
     * and the log records since, so a fresh copy saves it from reading the log. That copy is the <i>checkpoint</i> of
     * the clock, and has nothing to do with the checkpoint of a lane.
     */
    List<Replica> checkpoint() {
        List<Replica> owned = replicas;
        owned.forEach(replica -> replica.maintenance().checkpoint());
        return changed(owned);
    }

    private static List<Replica> changed(List<Replica> owned) {
        List<Replica> changed = new ArrayList<>();
        for (Replica replica : owned) {
            if (replica.hasChanges()) {
                changed.add(replica);
            }
        }
        return changed;
    }

    private Job jobOf(JobKind kind) {
        return switch (kind) {
            case SETTLE -> atEachReplica(replica -> replica.settleDuplicates(clock.wallMillis()));
            case STRIP ->
                new RoundRobinJob(
                        STRIP_ROWS, (replica, limit) -> replica.maintenance().strip(limit));
            case RETIRE -> atEachReplica(replica -> replica.retire(clock.monotonicNanos(), clock.wallMillis()));
            case PRUNE -> atEachReplica(replica -> replica.prune(clock.monotonicNanos()));
            case FORGET_IDS -> atEachReplica(replica -> replica.forgetOldWrites(clock.monotonicNanos()));
            case TIMERS -> atAll(this::runTimers);
            case FIND_DUE ->
                atAll(new RoundRobinJob(
                        DUE_MARKS, (replica, limit) -> replica.expiry().index().lookAhead(clock.wallMillis(), limit)));
            case TELL_EXPIRED -> atAll(new RoundRobinJob(EXPIRY_ROWS, this::tellExpired));
            case TRIM_HISTORY ->
                new RoundRobinJob(
                        EXPIRY_ROWS, (replica, limit) -> replica.maintenance().trimHistory(limit, onDamage));
            case EXPIRE ->
                new RoundRobinJob(
                        EXPIRY_ROWS,
                        (replica, limit) -> replica.maintenance().expire(clock.wallMillis(), limit, onDamage));
        };
    }

    /**
     * Makes a job visit all replicas, even those with nothing due. The job must stage nothing, because {@link #step}
     * looks for changes to write only among the replicas that are due.
     */
    private Job atAll(Job job) {
        return _ -> job.step(dueAmong);
    }

    /** A job that does all that is due in one step. */
    private static Job atEachReplica(Consumer<ReplicaMaintenance> work) {
        return owned -> {
            for (Replica replica : owned) {
                if (!replica.isAbandoned()) {
                    work.accept(replica.maintenance());
                }
            }
            return Job.Due.NEXT_SECOND;
        };
    }

    private Job.Due runTimers(List<Replica> owned) {
        int withGaps = (int) owned.stream().filter(Replica::hasGaps).count();
        for (Replica replica : owned) {
            replica.shareGapMemory(owned.size() / Math.max(1, withGaps));
            replica.proposer().onExpiry(onExpiry);
            replica.maintainGroups(clock);
            if (replica.holds().latches().endDue(clock.monotonicNanos())) {
                latchExpiries.incrementAndGet();
            }
        }
        return Job.Due.NEXT_SECOND;
    }

    private int tellExpired(Replica replica, int limit) {
        ExpiryListener listener = onExpiry;
        boolean isWanted = listener.wants(replica.partition());
        if (!isWanted && !onRows.isListening()) {
            replica.expiry().notices().skip(clock.wallMillis());
            return 0;
        }
        return replica.expiry()
                .notices()
                .tell(clock.wallMillis(), limit, isWanted ? listener : ExpiryListener.NONE, onRows);
    }
}
