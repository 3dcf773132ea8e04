package io.dotkv.storage.local;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.trace.Span;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.ShardCall;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.program.ExportCheck;
import io.dotkv.storage.replica.PullAnswer;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.RangeDigests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles reads that need rows and clocks of the same moment: scans and the answers to pulls. Bounded in number. Any
 * thread.
 */
final class SnapshotReads {
    /** So many pulls, pulls from other regions, scans and digests each. */
    private static final int AT_ONCE = 16;

    /** A brief answer may have so many events of any age. */
    private static final int FEW_EVENTS = 8;

    private static final long TAKER_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Engine engine;
    private final ReadWorkers readers;
    private final Clock clock;
    private final RandomSource random;
    private final Scheduler timer;
    private final Set<PullSession> sessions = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicInteger pulls = new AtomicInteger();
    private final AtomicInteger farPulls = new AtomicInteger();
    private final AtomicInteger scans = new AtomicInteger();
    private final AtomicInteger digests = new AtomicInteger();
    private final ScanBookmarks bookmarks = new ScanBookmarks();
    private final Quarantine quarantine;
    private final ReleasedReplicas released;

    SnapshotReads(
            Engine engine,
            ReadWorkers readers,
            StoragePorts environment,
            Quarantine quarantine,
            ReleasedReplicas released) {
        this.released = released;
        this.quarantine = quarantine;
        this.engine = engine;
        this.readers = readers;
        this.clock = environment.clock();
        this.random = environment.random().fork();
        this.timer = environment.workers().timer();
    }

    /** Ends the pulls that wait for their takers; called when the readers have stopped. */
    void stop() {
        // A copy: a session that ends takes itself out.
        List.copyOf(sessions).forEach(PullSession::stop);
    }

    CompletionStage<Outcome<RowPage>> scan(StorageState state, Requests.Scan request, ExportCheck check) {
        Refusal refusal = refusalOfScan(state, request);
        if (refusal != null) {
            return refused(refusal);
        }
        CompletableFuture<Outcome<RowPage>> answer = new CompletableFuture<>();
        Span span = Span.current();
        List<Replica> wanted = wanted(state, request);
        PageSource scanner = request.mode() == ScanMode.MERGE
                ? new Scanner(request, wanted, bookmarks)
                : new PartitionWalk(request, wanted, bookmarks, clock.wallMillis());
        Function<List<ShardSnapshot>, CompletionStage<Outcome<RowPage>>> page = frozen -> {
            try (var _ = span.enter()) {
                return readers.answer(() -> answer.isCancelled()
                        ? Outcome.refused(state.expired())
                        : page(state, frozen, request, scanner));
            }
        };
        boolean needsCheck = request.placement() != 0 && !request.mayBeStale();
        var _ = limited(
                        state,
                        scans,
                        "too many scans run at once on this node",
                        () -> withSnapshots(
                                state,
                                wanted,
                                frozen -> (needsCheck
                                                ? check.showsOnlyCommitted(partition -> request.partitions()
                                                                .isEmpty()
                                                        || request.partitions().contains(partition))
                                                : CompletableFuture.completedFuture(true))
                                        .thenCompose(
                                                mayShow -> mayShow ? page.apply(frozen) : refused(state.recovers()))))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        answer.complete(done);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
        return answer;
    }

    /** Does one more thing of a kind, unless enough of it is being done. */
    private static <T> CompletionStage<Outcome<T>> limited(
            StorageState state, AtomicInteger running, String refusal, Supplier<CompletionStage<Outcome<T>>> work) {
        if (running.incrementAndGet() > AT_ONCE) {
            running.decrementAndGet();
            return refused(state.refuse(Refusal.Reason.OVERLOADED, refusal));
        }
        return work.get().whenComplete((done, failure) -> running.decrementAndGet());
    }

    private @Nullable Refusal refusalOfScan(StorageState state, Requests.Scan request) {
        if (request.limit() < 1) {
            return state.refuse(Refusal.Reason.NOT_UNDERSTOOD, "a page has at least one row, not " + request.limit());
        }
        if (request.placement() != 0 && state.assignment().rules().hasChangedAfter(request.placement())) {
            return state.stale(request.placement());
        }
        for (PartitionId partition : request.partitions()) {
            if (state.replicaOf(partition) == null) {
                return state.notHeld(partition);
            }
        }
        for (Replica replica : wanted(state, request)) {
            if (request.placement() != 0 && replica.isStaleAt(request.placement())) {
                return state.stale(request.placement(), replica.reading().placement());
            }
            if (request.placement() != 0 && !replica.reading().vote().covers(Vote.needed(request.isLocal()))) {
                return state.notVoting(replica.partition());
            }
        }
        return null;
    }

    private static List<Replica> wanted(StorageState state, Requests.Scan request) {
        return request.partitions().isEmpty()
                ? state.held()
                : request.partitions().stream()
                        .sorted()
                        .map(partition -> Objects.requireNonNull(state.replicaOf(partition)))
                        .toList();
    }

    private Outcome<RowPage> page(
            StorageState state, List<ShardSnapshot> frozen, Requests.Scan request, PageSource scanner) {
        if (clock.monotonicNanos() - request.deadlineNanos() > 0) {
            return Outcome.refused(state.expired());
        }
        Optional<PartitionId> gone = ShardSnapshot.gone(frozen);
        if (gone.isPresent()) {
            return Outcome.refused(state.notHeld(gone.get()));
        }
        try {
            return Outcome.done(scanner.page(frozen));
        } catch (DamagedRowException e) {
            quarantine.note(e.key());
            return Outcome.refused(state.damaged(e));
        } catch (DamagedDataException e) {
            return Outcome.refused(state.damaged(e));
        }
    }

    CompletionStage<Outcome<Digests>> digest(StorageState state, Requests.Digest request) {
        Replica replica = state.replicaOf(request.partition());
        if (replica == null) {
            return refused(state.notHeld(request.partition()));
        }
        if (request.placement() < state.placement()) {
            return refused(state.stale(request.placement()));
        }
        return limited(
                state,
                digests,
                "too many digests are made at once on this node",
                () -> withSnapshots(
                        state, List.of(replica), frozen -> readers.answer(() -> digest(state, frozen, request))));
    }

    private Outcome<Digests> digest(StorageState state, List<ShardSnapshot> frozen, Requests.Digest request) {
        if (clock.monotonicNanos() - request.deadlineNanos() > 0) {
            return Outcome.refused(state.expired());
        }
        Optional<PartitionId> gone = ShardSnapshot.gone(frozen);
        if (gone.isPresent()) {
            return Outcome.refused(state.notHeld(gone.get()));
        }
        ShardSnapshot only = frozen.getFirst();
        DotSet clockThen = only.readings().values().iterator().next().clock();
        try {
            return Outcome.done(RangeDigests.of(only.snapshot(), clockThen, request, quarantine::note));
        } catch (DamagedDataException e) {
            return Outcome.refused(state.damaged(e));
        }
    }

    CompletionStage<Outcome<Integer>> pull(
            StorageState state,
            Requests.Pull request,
            ExportCheck check,
            Function<PullMessage, CompletionStage<?>> taker) {
        if (request.placement() < state.placement()) {
            return refused(state.stale(request.placement()));
        }
        Map<Replica, PartitionClock> clocks = new LinkedHashMap<>();
        List<PullMessage> unavailable = new ArrayList<>();
        for (PartitionClock theirs : request.clocks()) {
            Replica replica = sourceOf(state, theirs.partition());
            if (replica == null) {
                unavailable.add(new PullMessage.Unavailable(theirs.partition(), state.notHeld(theirs.partition())));
            } else {
                replica.maintenance().peers().reported(request.node(), theirs, clock.monotonicNanos());
                replica.maintenance().peers().reportedTime(request.node(), request.wallMillis());
                replica.fencing().raiseFor(request.node(), theirs);
                if (!state.isSource(replica)) {
                    unavailable.add(new PullMessage.Unavailable(theirs.partition(), state.withoutBoot()));
                } else if (request.isBrief(theirs.partition()) && lacksMuch(theirs, replica)) {
                    unavailable.add(PullMessage.Unavailable.deferred(theirs.partition()));
                } else {
                    clocks.put(replica, theirs);
                }
            }
        }

        Set<PartitionId> read =
                clocks.keySet().stream().map(Replica::partition).collect(Collectors.toCollection(TreeSet::new));
        return limited(
                state,
                request.far().isPresent() ? farPulls : pulls,
                "too many replicas pull from this node at once",
                () -> withSnapshots(
                        state,
                        List.copyOf(clocks.keySet()),
                        frozen -> check.heldBack(read, !request.isOfBackup()).thenCompose(held -> {
                            clocks.keySet().removeIf(replica -> held.contains(replica.partition()));
                            held.forEach(partition -> unavailable.add(
                                    new PullMessage.Unavailable(partition, state.awaitsProgram(partition))));
                            return send(
                                    unavailable, answers(state, frozen, clocks, request, clock.wallMillis()), taker);
                        })));
    }

    /** Answers the pull of a backup from a pin, also if the partition has moved since. */
    CompletionStage<Outcome<Integer>> pull(
            StorageState state, Requests.Pull request, Pins pins, Function<PullMessage, CompletionStage<?>> taker) {
        Pins.Pin pin = request.isOfBackup() ? pins.open(request.pin()) : null;
        if (pin == null) {
            return refused(state.refuseHere(Refusal.Reason.EXPIRED, "the rows of the backup's instant are gone"));
        }
        Map<Replica, PartitionClock> clocks = new LinkedHashMap<>();
        for (PartitionClock theirs : request.clocks()) {
            pin.rows.readings().keySet().stream()
                    .filter(replica -> replica.partition().equals(theirs.partition()))
                    .forEach(replica -> clocks.put(replica, theirs));
        }
        return limited(
                        state,
                        pulls,
                        "too many replicas pull from this node at once",
                        () -> send(
                                List.of(), answers(state, List.of(pin.rows), clocks, request, pin.wallMillis), taker))
                .whenComplete((_, _) -> pin.close());
    }

    private CompletionStage<Outcome<Integer>> send(
            List<PullMessage> first,
            List<Supplier<PullAnswer>> answers,
            Function<PullMessage, CompletionStage<?>> taker) {
        PullSession session =
                new PullSession(first, answers, taker, readers, new PullSession.Patience(timer, TAKER_NANOS));
        sessions.add(session);
        return session.run().whenComplete((done, failure) -> sessions.remove(session));
    }

    private boolean lacksMuch(PartitionClock theirs, Replica replica) {
        return replica.reading().clock().minus(theirs.clock()).size() > FEW_EVENTS
                && !replica.maintenance().peers().lacksOnlyLatest(theirs.clock(), clock.monotonicNanos());
    }

    /** The replica of a partition that others pull from, also when the storage has released it. */
    private @Nullable Replica sourceOf(StorageState state, PartitionId partition) {
        Replica held = state.replicaOf(partition);
        return held != null
                ? held
                : released.find(partition).filter(Replica::isAbandoned).orElse(null);
    }

    /**
     * An answer for each partition of which the asking replica misses something; a replica without a vote needs them
     * all.
     */
    private List<Supplier<PullAnswer>> answers(
            StorageState state,
            List<ShardSnapshot> frozen,
            Map<Replica, PartitionClock> clocks,
            Requests.Pull request,
            long wallMillis) {
        List<Supplier<PullAnswer>> answers = new ArrayList<>();
        for (ShardSnapshot each : frozen) {
            each.readings().forEach((replica, reading) -> {
                PartitionClock theirs = clocks.get(replica);
                if (theirs != null && !(theirs.voting() && theirs.complete().containsAll(reading.clock()))) {
                    PullAnswer.Sender sender =
                            PullAnswer.Sender.of(state.assignment().nodeNumber(), reading);
                    answers.add(() -> {
                        PullAnswer answer = new PullAnswer(each.snapshot(), sender, theirs, newId(), quarantine::note)
                                .inBatchesOf(replica.settings().pullBytes());
                        answer = request.far().isPresent() ? answer.omittingKnown() : answer;
                        answer = request.isBrief(theirs.partition()) ? answer.neverFull() : answer;
                        return request.isOfBackup()
                                ? answer.asSnapshot(
                                        wallMillis,
                                        replica.settings().keyLimits().valueBytes())
                                : answer;
                    });
                }
            });
        }
        return answers;
    }

    private synchronized long newId() {
        return random.nextLong();
    }

    /** Runs work on snapshots of these replicas, and closes them when the work's answer is there. */
    private <T> CompletionStage<Outcome<T>> withSnapshots(
            StorageState state, List<Replica> wanted, Function<List<ShardSnapshot>, CompletionStage<Outcome<T>>> work) {
        List<CompletableFuture<Outcome<ShardSnapshot>>> pending = new ArrayList<>();
        state.byShard(wanted).forEach((shard, share) -> {
            if (!share.isEmpty()) {
                ShardCall<ShardSnapshot> call =
                        ShardCall.reading(state, () -> Outcome.done(ShardSnapshot.of(engine, share)));
                pending.add(call.answer());
                shard.submit(call);
            }
        });
        return CompletableFuture.allOf(pending.toArray(new CompletableFuture<?>[0]))
                .thenCompose(done -> {
                    List<ShardSnapshot> frozen = new ArrayList<>();
                    Refusal refusal = null;
                    for (CompletableFuture<Outcome<ShardSnapshot>> each : pending) {
                        switch (each.join()) {
                            case Outcome.Done<ShardSnapshot>(ShardSnapshot snapshot) -> frozen.add(snapshot);
                            case Outcome.Refused<ShardSnapshot>(Refusal why) -> refusal = why;
                            case Outcome.Unknown<ShardSnapshot>(String why) ->
                                refusal = state.refuseHere(Refusal.Reason.ENGINE_FAILED, why);
                        }
                    }
                    CompletionStage<Outcome<T>> answer = refusal != null ? refused(refusal) : work.apply(frozen);
                    return answer.whenComplete((value, failure) ->
                            frozen.forEach(each -> each.snapshot().close()));
                });
    }

    private static <T> CompletionStage<Outcome<T>> refused(Refusal refusal) {
        return CompletableFuture.completedFuture(Outcome.refused(refusal));
    }
}
