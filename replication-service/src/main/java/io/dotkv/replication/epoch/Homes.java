package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.HomeHistory;
import io.dotkv.replication.api.ProgramEpochs.Use;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.CallTickets;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells commands where they may run, and whether their replies may be given. While a lease runs, both answers come from
 * memory. A node without commands and caches sends no polls. Any thread, except for {@link #viewed}.
 */
public final class Homes {

    private static final long KNOWN_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicationPorts ports;
    private final Clock clock;
    private final HomeChanges changes;
    private final CallTickets tickets;
    private volatile LeaseTable leases = new LeaseTable(0);
    private volatile @Nullable Topology topology;

    /** The keepers of the present topology, by partition. They are made for the first command. */
    private volatile @Nullable EpochKeeper @Nullable [] keepers;

    public Homes(ReplicationPorts ports) {
        this.ports = ports;
        this.clock = ports.clock();
        this.changes = new HomeChanges(clock);
        this.tickets = new CallTickets(() -> ports.random().nextLong());
    }

    /** Takes a topology before any command uses it. On the scheduler of the layer. */
    public void viewed(Topology newest) {
        @Nullable EpochKeeper[] outdated;
        synchronized (this) {
            if (newest.equals(topology)) {
                return;
            } else if (topology == null) {
                leases = new LeaseTable(newest.partitioning().partitions());
            }
            leases.viewed(newest, clock.monotonicNanos());
            outdated = keepers;
            topology = newest;
            keepers = null;
        }
        if (outdated != null) {
            Arrays.stream(outdated)
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(keeper -> keeper.outdate().stream()
                            .filter(partition -> newest.hasEpochs(partition, Consistency.DEFAULT))
                            .forEach(this::refresh));
        }
    }

    private EpochKeeper keeperOf(PartitionId partition) {
        @Nullable EpochKeeper[] present = keepers;
        return Objects.requireNonNull((present == null ? makeKeepers() : present)[partition.number()]);
    }

    private synchronized @Nullable EpochKeeper[] makeKeepers() {
        @Nullable EpochKeeper[] made = keepers;
        if (made == null) {
            Topology newest = Objects.requireNonNull(topology);
            made = new EpochKeeper[newest.partitioning().partitions()];
            List<HomeGroup> groups = HomeGroup.allOf(newest);
            SharedPolls polls = new SharedPolls(ports.scheduler(), groups.size() == 1 ? () -> 0 : leases::pollNanos);
            for (HomeGroup group : groups) {
                EpochKeeper keeper = new EpochKeeper(group, leases, polls, ports, changes);
                for (Electorate each : group.electorates()) {
                    made[each.partition().number()] = keeper;
                }
            }
            keepers = made;
        }
        return made;
    }

    /** The home to which commands may be sent now; null if they have to {@link #await} one. */
    public @Nullable ReplicaClient usable(Topology under, PartitionId partition) {
        HomeLease lease = leases.of(partition);
        long nowNanos = clock.elapsedNanos();
        ReplicaClient home =
                lease.isUsable(under.layout().placementOf(partition).version(), nowNanos) ? homeOf(lease, under) : null;
        if (home == null || lease.isOlderThan(EpochRequest.LEASE_NANOS / 2, nowNanos)) {
            refresh(partition);
        }
        return home;
    }

    private static @Nullable ReplicaClient homeOf(HomeLease lease, Topology under) {
        ReplicaClient home = under.numbered(lease.epoch().home());
        return home != null && home.responds() ? home : null;
    }

    /** The home that a recent poll has found, if it responds. Commands may not rely on it. */
    public @Nullable ReplicaClient known(Topology under, PartitionId partition) {
        HomeLease lease = leases.of(partition);
        return lease.isOlderThan(KNOWN_NANOS, clock.elapsedNanos()) ? null : homeOf(lease, under);
    }

    /** Keeps the home {@link #known} at a node that may send it no commands. */
    public void follow(Topology under, PartitionId partition) {
        if (under.hasEpochs(partition, Consistency.DEFAULT)
                && leases.of(partition).isOlderThan(KNOWN_NANOS / 3, clock.elapsedNanos())) {
            refresh(partition);
        }
    }

    /**
     * The epoch for a call to a {@link #usable} home. If it is none any more, this is an epoch that no replica runs.
     */
    public HomeEpoch epochOf(PartitionId partition) {
        HomeLease lease = leases.of(partition);
        return lease.isEstablished() && lease.isCaughtUp() ? lease.epoch() : HomeEpoch.NONE.next(0);
    }

    public void refresh(PartitionId partition) {
        keeperOf(partition).refresh();
    }

    /** Runs a task on the scheduler of the layer when the home may have become usable. */
    public void await(PartitionId partition, Runnable task) {
        keeperOf(partition).await(task);
    }

    /**
     * Brings the home of an epoch the events of a majority, because it lacks elements of a key. Commands on other keys
     * go on meanwhile. The taker is told on the scheduler of the layer whether that has succeeded.
     */
    public void supply(PartitionId partition, HomeEpoch epoch, Consumer<Boolean> taker) {
        ports.scheduler().execute(() -> keeperOf(partition).supply(partition, epoch, taker));
    }

    /** Finds out whether all these epochs still count at this moment. The verdict is told once, on any thread. */
    public void confirm(List<Use> uses, long deadlineNanos, Consumer<EpochVerdict> taker) {
        long lastPoll = leases.lastPoll();
        if (uses.isEmpty() || firstOpen(uses, lastPoll) == null) {
            taker.accept(EpochVerdict.COUNTS);
            return;
        }
        CompletableFuture<EpochVerdict> verdict = new CompletableFuture<>();
        Scheduler.Cancellable alarm = ports.scheduler()
                .schedule(
                        () -> verdict.complete(EpochVerdict.UNKNOWN),
                        Math.max(0, deadlineNanos - clock.monotonicNanos()));
        var _ = verdict.thenAccept(found -> {
            alarm.cancel();
            taker.accept(found);
        });
        uses.forEach(use -> refresh(use.partition()));
        judge(uses, lastPoll, verdict);
    }

    private @Nullable Use firstOpen(List<Use> uses, long lastPoll) {
        long nowNanos = clock.elapsedNanos();
        for (Use use : uses) {
            if (leases.of(use.partition()).judge(use.epoch(), lastPoll, nowNanos) != EpochVerdict.COUNTS) {
                return use;
            }
        }
        return null;
    }

    private void judge(List<Use> uses, long lastPoll, CompletableFuture<EpochVerdict> verdict) {
        Use open = firstOpen(uses, lastPoll);
        if (open == null) {
            verdict.complete(EpochVerdict.COUNTS);
        } else if (leases.of(open.partition()).judge(open.epoch(), lastPoll, clock.elapsedNanos())
                == EpochVerdict.ENDED) {
            verdict.complete(EpochVerdict.ENDED);
        } else if (!verdict.isDone()) {
            await(open.partition(), () -> judge(uses, lastPoll, verdict));
        }
    }

    /**
     * Confirms the epochs of a change that is at a majority, and passes its result on. If they do not count, the next
     * home may have missed the change, so the outcome is unknown.
     */
    public <T> void confirmWrite(
            Result<T> result, List<Use> uses, long deadlineNanos, Supplier<String> subject, Consumer<Result<T>> taker) {
        confirm(
                result instanceof Result.Done ? uses : List.of(),
                deadlineNanos,
                verdict -> taker.accept(
                        verdict == EpochVerdict.COUNTS
                                ? result
                                : new Result.Unknown<>(new Failure(
                                        Failure.Reason.LEVEL_LOST,
                                        subject.get() + " has an unknown outcome (" + verdict.trouble()
                                                + "). It may have been applied, or may still be."))));
    }

    /** The tickets for the calls to these homes. */
    public CallTickets tickets() {
        return tickets;
    }

    public Clock clock() {
        return clock;
    }

    public CommandHome.Changes changes() {
        return changes.totals();
    }

    public HomeHistory history() {
        return changes.history();
    }
}
