package io.dotkv.replication.commit;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Electorate;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.replication.route.Quorum;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins a {@link BatchRecovery} when the own storage has become a home, or holds a batch that neither its home nor a
 * {@link BatchInquiry} ends. Any node may recover at any time without harm, so the times here only decide how soon that
 * happens.
 *
 * <p>Any thread, and {@link #tick} on the scheduler of the layer.
 */
final class Recoveries {
    private static final Logger LOG = LoggerFactory.getLogger(Recoveries.class);
    /** For a batch whose home is gone, or has given it up. A silent home may still serve the other nodes. */
    private static final long ORPHAN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    /** A home raises its term by so much, that it is above the further beginnings of a rival. */
    private static final long HOME_STEP = 16;
    /** So many recoveries in a row have to fail before the log tells of it. */
    private static final int MANY_FAILURES = 50;

    private final Storage storage;
    private final RequestPorts port;
    private final Scheduler scheduler;
    private final OutdatedBatches outdated;
    private final Predicate<BatchId> isWanted;
    /** The partitions of the running recoveries that make this node their home. */
    private final Set<PartitionId> opening = new TreeSet<>();

    /** The other running recoveries, by their replicas. Two with the same replicas could outbid each other. */
    private final SequencedMap<Kind, BatchRecovery> deciding = new LinkedHashMap<>();

    /** For each partition, the last term in which this node has recovered it. */
    private final Map<PartitionId, Term> recovered = new TreeMap<>();

    private volatile @Nullable Electorates electorates;
    private final AtomicLong opened = new AtomicLong();
    private final AtomicBoolean isEndingTerm = new AtomicBoolean();
    private long counter;
    /** The time of the last recovery that has failed. Rivals wait longer than that, so that one of them can finish. */
    private long failedAfterNanos;

    private boolean isListing;
    private boolean isInquiring;
    private int failures;
    /** The batches that the storage held at a wall time. */
    private Set<BatchId> watched = Set.of();

    private long watchedMillis;

    /**
     * The batches of the last listing that this node was not sending. One listing is not enough to take an own batch
     * for given up: the sender may not have got it yet, or may have ended it since.
     */
    private Set<BatchId> unsent = Set.of();

    private record Kind(List<Integer> members, Quorum joint, HomeEpoch epoch) {}

    Recoveries(Storage storage, RequestPorts port, Scheduler scheduler, Predicate<BatchId> isWanted) {
        this.isWanted = isWanted;
        this.storage = storage;
        this.port = port;
        this.scheduler = scheduler;
        this.outdated = new OutdatedBatches(storage, port.clock(), scheduler);
    }

    /** Under the newest topology. */
    Electorates electorates() {
        Topology newest = Objects.requireNonNull(port.topology().get());
        Electorates known = electorates;
        if (known == null || !known.topology().equals(newest)) {
            known = new Electorates(newest);
            electorates = known;
        }
        return known;
    }

    /** The storage asks again at each poll, so a wish that a recovery may just have met is dropped. */
    void open(SortedMap<PartitionId, HomeEpoch> epochs) {
        if (!epochs.isEmpty()) {
            long before = opened.get();
            scheduler.execute(() -> begin(before == opened.get() ? epochs : Map.of()));
        }
    }

    /**
     * A replica has promised a later term than that of an own batch. The own storage then promises the very next term,
     * which outbids nobody else. If it is still the home, it asks for one recovery of all such partitions.
     */
    void outbid(BatchHeader batch) {
        if (isEndingTerm.compareAndSet(false, true)) {
            Term last = Collections.max(batch.terms().values());
            ReplicaClient.onEnd(
                    storage.call(new BatchCall.Prepare(
                            electorates().topology().placement(),
                            new Term(last.counter(), last.node() + 1),
                            batch.partitions(),
                            new TreeMap<>(),
                            port.clock().monotonicNanos() + OVERDUE_NANOS)),
                    _ -> isEndingTerm.set(false));
        }
    }

    /** Full replicas have refused an own batch. */
    void foundNoRoom(BatchHeader batch) {
        scheduler.execute(() -> {
            if (Iterables.all(
                    batch.terms().entrySet(),
                    each -> !recovered.getOrDefault(each.getKey(), Term.NONE).isAfter(each.getValue()))) {
                begin(Maps.asMap(batch.partitions(), _ -> HomeEpoch.NONE));
            }
        });
    }

    void tick(Predicate<BatchId> isBeingSent) {
        if (isListing) {
            return;
        }
        isListing = true;
        long askedMillis = port.clock().wallMillis();
        Set<BatchId> stillUnsent = ImmutableSet.copyOf(Sets.filter(unsent, id -> !isBeingSent.test(id)));
        ReplicaClient.onEnd(
                storage.call(new BatchCall.ListHeld(port.clock().monotonicNanos() + OVERDUE_NANOS)),
                outcome -> scheduler.execute(() -> {
                    isListing = false;
                    if (outcome instanceof Outcome.Done<List<BatchCall.HeldHeader>>(List<BatchCall.HeldHeader> all)) {
                        noteApplied(Lists.transform(all, held -> held.header().id()), askedMillis);
                        all.forEach(held -> noteTerms(held.header()));
                        if (!all.isEmpty()) {
                            outdated.end(all, electorates());
                        }
                        recoverDue(
                                all.stream()
                                        .filter(held -> !held.isOutdated()
                                                && !isBeingSent.test(
                                                        held.header().id()))
                                        .toList(),
                                stillUnsent);
                    }
                }));
    }

    private void recoverDue(List<BatchCall.HeldHeader> undecided, Set<BatchId> unsentBefore) {
        unsent = ImmutableSet.copyOf(
                Lists.transform(undecided, held -> held.header().id()));
        List<BatchCall.HeldHeader> due = undecided.stream()
                .filter(held -> (!held.isTentative()
                                || unsentBefore.contains(held.header().id()))
                        && isDue(held)
                        && mayBegin(
                                kindOf(held.header().partitions().first(), HomeEpoch.NONE),
                                held.header().partitions()))
                .toList();
        if (due.isEmpty() || isInquiring) {
            return;
        }
        RecoveryCalls calls = new RecoveryCalls(electorates(), port.clock(), scheduler);
        CompletionStage<List<BatchCall.HeldHeader>> inquiry = new BatchInquiry(calls, storage, due).run();
        isInquiring = true;
        var _ = inquiry.whenCompleteAsync(
                (open, defect) -> {
                    isInquiring = false;
                    if (defect != null) {
                        LOG.error("The fate of the last commands of a home could not be found.", defect);
                    }
                    begin(Maps.asMap(BatchInquiry.partitionsOf(defect == null ? open : due), _ -> HomeEpoch.NONE));
                },
                scheduler::execute);
    }

    /** A recovery whose first term is too low needs one more round trip. */
    private void noteTerms(BatchHeader batch) {
        batch.terms().values().forEach(term -> counter = Math.max(counter, term.counter()));
    }

    private void noteApplied(List<BatchId> held, long askedMillis) {
        if (Collections.disjoint(watched, held)) {
            Objects.requireNonNull(port.topology().get())
                    .all()
                    .getFirst()
                    .hasApplied(held.isEmpty() ? askedMillis : watchedMillis);
            watched = new LinkedHashSet<>(held);
            watchedMillis = askedMillis;
        }
    }

    private boolean isDue(BatchCall.HeldHeader held) {
        Actor origin = held.header().id().origin();
        Topology topology = electorates().topology();
        ReplicaClient home = topology.numbered(origin.node());
        boolean isOrphan = home == null
                || held.isTentative()
                || !home.isReachable()
                || topology.agreement()
                        .state()
                        .member(home.node())
                        .filter(member -> member.boot() > origin.boot())
                        .isPresent();
        // The replicas take turns in their order of preference, so that they seldom outbid each other.
        long before = held.isTentative()
                ? 0
                : topology.ranked(held.header().partitions().first(), Consistency.DEFAULT).stream()
                        .takeWhile(each -> !each.isOwn())
                        .filter(ReplicaClient::responds)
                        .count();
        return held.ageNanos() > (isOrphan ? ORPHAN_NANOS : OVERDUE_NANOS) + before * TURN_NANOS + 3 * failedAfterNanos;
    }

    /** Partitions with other replicas are recovered apart, so that those without a majority hold up no others. */
    private void begin(Map<PartitionId, HomeEpoch> wanted) {
        SequencedMap<Kind, SortedSet<PartitionId>> byKind = new LinkedHashMap<>();
        wanted.forEach((partition, epoch) -> byKind.computeIfAbsent(kindOf(partition, epoch), _ -> new TreeSet<>())
                .add(partition));
        byKind.forEach((kind, partitions) -> {
            if (mayBegin(kind, partitions)) {
                run(partitions, kind);
            }
        });
    }

    private Kind kindOf(PartitionId partition, HomeEpoch epoch) {
        Electorate its = electorates().of(partition);
        return new Kind(its.members(), its.joint(), epoch);
    }

    private boolean mayBegin(Kind kind, Set<PartitionId> partitions) {
        return Collections.disjoint(opening, partitions) && !deciding.containsKey(kind);
    }

    private void run(SortedSet<PartitionId> partitions, Kind kind) {
        HomeEpoch epoch = kind.epoch;
        long beganNanos = port.clock().monotonicNanos();
        RecoveryCalls calls = new RecoveryCalls(electorates(), port.clock(), scheduler);
        long step = epoch.isNone() ? 1 : HOME_STEP;
        BatchRecovery recovery = new BatchRecovery(
                calls, partitions, epoch, above -> counter = Math.max(counter, above) + step, isWanted);
        if (epoch.isNone()) {
            deciding.put(kind, recovery);
        } else {
            // Commands wait for this recovery, which also does the work of the others.
            deciding.sequencedValues().forEach(other -> other.giveWayIn(partitions));
            opening.addAll(partitions);
        }
        var _ = recovery.run().whenComplete((isDone, defect) -> {
            if (deciding.remove(kind) == null) {
                opening.removeAll(partitions);
            }
            if (defect != null) {
                LOG.error("The last commands of a home could not be recovered.", defect);
            } else if (isDone) {
                recovery.partitions().forEach(partition -> recovered.merge(partition, recovery.term(), Term::max));
                opened.addAndGet(epoch.isNone() ? 0 : 1);
                failedAfterNanos = 0;
                failures = 0;
            } else if (!recovery.givesWay()) {
                if (!calls.trouble().isEmpty() && ++failures == MANY_FAILURES) {
                    LOG.warn(
                            "The replicas cannot decide on the last commands of a home, so further commands wait: {}",
                            calls.trouble());
                }
                failedAfterNanos = Math.min(OVERDUE_NANOS, port.clock().monotonicNanos() - beganNanos);
            }
            if (recovery.leavesBatches()) {
                // Each further recovery would hold up the home for a moment, and could not hasten the replicas.
                failedAfterNanos = OVERDUE_NANOS / 3;
            }
        });
    }
}
