package io.dotkv.replication.commit;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.commit.BatchFlight.Phase;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the batches of this node's storage, and sends each to its replicas while the storage syncs. The news that a
 * batch is committed or stable travel with the next batch, or by themselves if none follows soon.
 *
 * <p>Any thread. Calls are made outside of the lock.
 */
public final class BatchSender {
    /** How long the news of a commit wait for a next batch, if batches follow each other within this time. */
    private static final long NEWS_NANOS = TimeUnit.MILLISECONDS.toNanos(3);
    /** A replica that has got no batch for this time is asked to sync, and a failed call is repeated after it. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    /** After this time, a batch for which no answer is awaited is left to a recovery. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** News are repeated to a replica that has answered within this time. Its gets would wait for a recovery. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** For so long, a recovery of the home keeps a batch that the new term has overtaken. */
    private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long TAKE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Storage storage;
    private final RequestPorts port;
    private final Recoveries recoveries;
    private final LinkedHashMap<BatchId, BatchFlight> flights = new LinkedHashMap<>();

    /** The batches that a later term has just overtaken, with the time of that. */
    private final LinkedHashMap<BatchId, Long> outbidNanos = new LinkedHashMap<>();

    private final SortedMap<Integer, News> news = new TreeMap<>();
    private final AtomicBoolean isTaking = new AtomicBoolean();
    private List<Runnable> calls = new ArrayList<>();
    private long committedNanos;
    private boolean isBusy;
    private boolean looksSoon;
    private boolean looksLater;

    /** What one storage has yet to hear or to confirm. */
    private static final class News {
        final List<BatchId> committed = new ArrayList<>();
        final List<BatchId> stable = new ArrayList<>();
        boolean hasUnsentCommit;
        boolean isSyncing;

        /**
         * Whether it has refused the last batch for now. A refusal confirms nothing, so only a sync can free its
         * memory.
         */
        boolean isPostponing;

        long unsentNanos;
        long sentNanos;
        long heardNanos;
    }

    public BatchSender(Storage storage, RequestPorts port, Scheduler scheduler) {
        this.storage = storage;
        this.port = port;
        this.recoveries = new Recoveries(storage, port, scheduler, this::isWanted);
        this.committedNanos = port.clock().monotonicNanos();
    }

    /** Called several times a second on the scheduler of the layer, and when the storage is assigned. */
    public void tick() {
        if (isTaking.compareAndSet(false, true)) {
            take();
        }
        recoveries.tick(this::isUnderWay);
    }

    private synchronized boolean isUnderWay(BatchId id) {
        return flights.containsKey(id);
    }

    /** A home also recovers without any fault. That must not undo a batch, which can be one part of a program. */
    private synchronized boolean isWanted(BatchId id) {
        forgetOutbid(port.clock().monotonicNanos());
        return flights.containsKey(id) || outbidNanos.containsKey(id);
    }

    private void forgetOutbid(long nowNanos) {
        outbidNanos.sequencedValues().removeIf(sinceNanos -> nowNanos - sinceNanos > WANTED_NANOS);
    }

    /** Completes when the replicas have been told of all batches, or after a moment. */
    public CompletionStage<Void> drain() {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        awaitIdle(drained, port.clock().monotonicNanos() + PATIENCE_NANOS / 4);
        return drained;
    }

    private void awaitIdle(CompletableFuture<Void> drained, long untilNanos) {
        if (isIdle() || port.clock().monotonicNanos() - untilNanos > 0) {
            drained.complete(null);
        } else {
            port.timers().run(() -> awaitIdle(drained, untilNanos), IDLE_NANOS);
        }
    }

    private synchronized boolean isIdle() {
        return flights.isEmpty() && news.isEmpty();
    }

    private void take() {
        CompletableFuture<Outcome<BatchCall.Work>> answer;
        do {
            answer = storage.call(new BatchCall.Take(
                            !storage.isInProcess(), port.clock().monotonicNanos() + TAKE_NANOS))
                    .toCompletableFuture();
            if (!answer.isDone() || answer.isCompletedExceptionally()) {
                ReplicaClient.onEnd(answer, outcome -> {
                    if (took(outcome)) {
                        take();
                    }
                });
                return;
            }
        } while (took(answer.join()));
    }

    private boolean took(Outcome<BatchCall.Work> outcome) {
        if (!(outcome instanceof Outcome.Done<BatchCall.Work>(BatchCall.Work work))) {
            isTaking.set(false);
            return false;
        }
        decide(nowNanos -> {
            work.sealed().forEach(batch -> begin(batch, nowNanos));
            for (BatchId id : work.stored()) {
                BatchFlight flight = flights.get(id);
                if (flight != null) {
                    flight.asked.clear(flight.home());
                    held(flight, flight.home(), work.fence(), 0, nowNanos);
                }
            }
        });
        recoveries.open(work.toOpen());
        return true;
    }

    private void decide(LongConsumer event) {
        List<Runnable> due;
        synchronized (this) {
            event.accept(port.clock().monotonicNanos());
            planLook();
            due = calls;
            calls = new ArrayList<>();
        }
        due.forEach(Runnable::run);
    }

    /** Under load a look follows soon, even if a later one is planned, so that news can wait for a next batch. */
    private void planLook() {
        if (looksSoon || isIdle()) {
            return;
        }
        if (isBusy) {
            looksSoon = true;
            port.timers().run(() -> decide(nowNanos -> look(true, nowNanos)), NEWS_NANOS);
        } else if (!looksLater) {
            looksLater = true;
            port.timers().run(() -> decide(nowNanos -> look(false, nowNanos)), IDLE_NANOS);
        }
    }

    private void begin(CommandBatch batch, long nowNanos) {
        isBusy = nowNanos - committedNanos < NEWS_NANOS;
        BatchFlight flight = new BatchFlight(batch, recoveries.electorates(), nowNanos);
        flights.put(batch.id(), flight);
        flight.asked.set(flight.home());
        flight.reached.set(flight.home());
        propose(flight, nowNanos);
    }

    /** Sends a batch to the replicas that neither hold it nor are about to answer. */
    private void propose(BatchFlight flight, long nowNanos) {
        Electorates electorates = recoveries.electorates();
        flight.under(electorates);
        flight.sentNanos = nowNanos;
        for (int member : flight.quorum.members()) {
            if (!flight.holders.get(member) && !flight.asked.get(member)) {
                flight.asked.set(member);
                ReplicaClient replica = electorates.topology().numbered(member);
                if (flight.batch.header().hasSegments() && replica != null && replica.isReachable()) {
                    calls.add(() -> sendSegments(flight, member, replica));
                } else {
                    send(electorates.topology(), member, flight, false, nowNanos);
                }
            }
        }
    }

    private void sendSegments(BatchFlight flight, int member, ReplicaClient replica) {
        var _ = new SegmentCopy(
                        flight.batch.id(),
                        flight.batch.header().segments(),
                        storage,
                        replica.storage(),
                        false,
                        port.clock())
                .start()
                .thenAccept(copied -> decide(nowNanos -> {
                    if (copied instanceof Outcome.Done && flights.containsKey(flight.batch.id())) {
                        Electorates electorates = recoveries.electorates();
                        flight.under(electorates);
                        send(electorates.topology(), member, flight, false, nowNanos);
                    } else {
                        flight.asked.clear(member);
                    }
                }));
    }

    private void send(Topology topology, int member, @Nullable BatchFlight flight, boolean syncs, long nowNanos) {
        News its = newsFor(member, nowNanos);
        BatchCall.Replicate call = new BatchCall.Replicate(
                topology.placement(),
                flight == null ? null : flight.batch,
                List.copyOf(its.committed),
                List.copyOf(its.stable),
                syncs,
                nowNanos + CALL_NANOS);
        its.stable.clear();
        its.hasUnsentCommit = false;
        its.isSyncing |= syncs;
        its.sentNanos = nowNanos;
        int round = flight == null ? 0 : flight.round;
        Consumer<Outcome<BatchCall.Ack>> taker = outcome -> decide(thenNanos -> {
            its.isSyncing &= !syncs;
            if (outcome instanceof Outcome.Done<BatchCall.Ack>(BatchCall.Ack ack)) {
                its.heardNanos = thenNanos;
                ack.applied().forEach(id -> applied(id, member, thenNanos));
                if (syncs) {
                    call.committed().forEach(id -> synced(id, member));
                }
            } else if (!call.stable().isEmpty() && (flight != null || thenNanos - its.heardNanos < RECONNECT_NANOS)) {
                News again = newsFor(member, thenNanos);
                again.stable.addAll(call.stable());
                again.heardNanos = its.heardNanos;
            }
            its.isPostponing = flight != null && isPostponed(outcome);
            if (flight != null) {
                answered(flight, member, outcome, round, thenNanos);
            }
        });
        ReplicaClient replica = topology.numbered(member);
        calls.add(() -> {
            if (replica == null || !replica.isReachable()) {
                taker.accept(Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "it cannot be reached")));
            } else {
                replica.replicate(call, taker);
            }
        });
    }

    private News newsFor(int member, long nowNanos) {
        return news.computeIfAbsent(member, _ -> {
            News first = new News();
            first.sentNanos = nowNanos;
            first.heardNanos = nowNanos;
            return first;
        });
    }

    private void answered(BatchFlight flight, int member, Outcome<BatchCall.Ack> outcome, int round, long nowNanos) {
        flight.asked.clear(member);
        flight.postponing.set(member, isPostponed(outcome));
        if (!(outcome instanceof Outcome.Refused) && !flight.reached.get(member)) {
            flight.reached.set(member);
            tell(flight, member, nowNanos);
        }
        if (outcome instanceof Outcome.Done<BatchCall.Ack>(BatchCall.Ack ack)) {
            flight.noteCatchingUp(member, ack.catchingUp());
            held(flight, member, ack.fence(), round, nowNanos);
            return;
        }
        ReplicaClient replica = recoveries.electorates().topology().numbered(member);
        if (replica != null) {
            calls.add(() -> port.unconfirmed(replica));
        }
        Refusal.Cause cause = outcome instanceof Outcome.Refused<BatchCall.Ack>(Refusal refusal)
                ? refusal.cause()
                : Refusal.Cause.NONE;
        flight.full.set(member, cause == Refusal.Cause.STORAGE_FULL);
        boolean lacksRoom = flight.full.get(member)
                && !flight.quorum.isReachedBy(each ->
                        !flight.full.get(each) && recoveries.electorates().responds(each));
        if (lacksRoom) {
            calls.add(() -> ReplicaClient.onEnd(
                    storage.call(new BatchCall.NoteFull(
                            flight.batch.header().partitions().first(), nowNanos + CALL_NANOS)),
                    _ -> {}));
        }
        if ((lacksRoom || cause == Refusal.Cause.EPOCH_ENDED) && flight.phase == Phase.PROPOSED) {
            giveUp(flight);
            forgetOutbid(nowNanos);
            if (!lacksRoom) {
                outbidNanos.put(flight.batch.id(), nowNanos);
            }
        }
        if (lacksRoom) {
            calls.add(() -> recoveries.foundNoRoom(flight.batch.header()));
        } else if (cause == Refusal.Cause.EPOCH_ENDED) {
            calls.add(() -> recoveries.outbid(flight.batch.header()));
        }
    }

    private static boolean isPostponed(Outcome<BatchCall.Ack> outcome) {
        return outcome instanceof Outcome.Refused<BatchCall.Ack>(Refusal refusal)
                && (refusal.reason() == Refusal.Reason.STALE_PLACEMENT
                        || (refusal.reason() == Refusal.Reason.OVERLOADED && refusal.cause() == Refusal.Cause.NONE));
    }

    private void held(BatchFlight flight, int member, long fence, int round, long nowNanos) {
        boolean isSettled = flight.held(member, fence, round);
        if (flight.phase == Phase.PROPOSED && !isSettled) {
            propose(flight, nowNanos);
        } else if (flight.phase == Phase.PROPOSED && flight.isCommittedBy(flight.holders::get)) {
            committedNanos = nowNanos;
            enter(flight, Phase.COMMITTED, nowNanos);
        }
    }

    private void applied(BatchId id, int member, long nowNanos) {
        BatchFlight flight = flights.get(id);
        if (flight != null && flight.phase == Phase.COMMITTED) {
            newsFor(member, nowNanos).committed.remove(id);
            flight.applied.set(member);
            if (flight.quorum.isReachedBy(each -> flight.applied.get(each) && flight.holders.get(each))) {
                flights.remove(id);
                enter(flight, Phase.STABLE, nowNanos);
                if (!flight.asked.isEmpty()) {
                    flight.batch.keepOnlyEncoded();
                }
            }
        }
    }

    /** A replica that has synced without applying a batch has lost it, unless it applies segments meanwhile. */
    private void synced(BatchId id, int member) {
        BatchFlight flight = flights.get(id);
        if (flight != null
                && !flight.applied.get(member)
                && !flight.batch.header().hasSegments()) {
            flight.holders.clear(member);
        }
    }

    private void enter(BatchFlight flight, Phase phase, long nowNanos) {
        flight.phase = phase;
        for (int member = flight.reached.nextSetBit(0); member >= 0; member = flight.reached.nextSetBit(member + 1)) {
            tell(flight, member, nowNanos);
        }
    }

    private void tell(BatchFlight flight, int member, long nowNanos) {
        News its = newsFor(member, nowNanos);
        if (flight.phase == Phase.STABLE) {
            its.committed.remove(flight.batch.id());
            its.stable.add(flight.batch.id());
            if (flight.batch.isLarge()) {
                send(recoveries.electorates().topology(), member, null, false, nowNanos);
            }
        } else if (flight.phase == Phase.COMMITTED) {
            its.committed.add(flight.batch.id());
            its.unsentNanos = its.hasUnsentCommit ? its.unsentNanos : nowNanos;
            its.hasUnsentCommit = true;
            if (member == flight.home() || !isBusy || !looksSoon || flight.batch.isLarge()) {
                send(recoveries.electorates().topology(), member, null, flight.batch.isLarge(), nowNanos);
            }
        }
    }

    private void giveUp(BatchFlight flight) {
        flight.phase = Phase.GIVEN_UP;
        flights.remove(flight.batch.id());
        news.values().forEach(its -> its.committed.remove(flight.batch.id()));
    }

    private void look(boolean isSoon, long nowNanos) {
        if (isSoon) {
            looksSoon = false;
        } else {
            looksLater = false;
        }
        isBusy &= nowNanos - committedNanos < IDLE_NANOS;
        for (BatchFlight flight : List.copyOf(flights.sequencedValues())) {
            if (nowNanos - flight.beganNanos > PATIENCE_NANOS && !mayProceed(flight, nowNanos)) {
                giveUp(flight);
            } else if (flight.phase == Phase.PROPOSED && nowNanos - flight.sentNanos >= IDLE_NANOS) {
                propose(flight, nowNanos);
            }
        }
        news.values().removeIf(its -> its.committed.isEmpty() && its.stable.isEmpty() && flights.isEmpty());
        news.forEach((member, its) -> {
            boolean isIdle = nowNanos - its.sentNanos >= IDLE_NANOS;
            boolean syncs = (isIdle || its.isPostponing) && !its.committed.isEmpty() && !its.isSyncing;
            if (syncs
                    || (isIdle && !its.stable.isEmpty())
                    || (its.hasUnsentCommit && nowNanos - its.unsentNanos >= NEWS_NANOS / 2)) {
                send(recoveries.electorates().topology(), member, null, syncs, nowNanos);
            }
        });
    }

    /** Whether the replicas are merely slow. */
    private boolean mayProceed(BatchFlight flight, long nowNanos) {
        Electorates electorates = recoveries.electorates();
        return nowNanos - flight.beganNanos < CALL_NANOS + flight.batch.header().segments() * PATIENCE_NANOS
                && flight.isCommittedBy(member -> electorates.responds(member)
                        && (flight.holders.get(member)
                                || flight.asked.get(member)
                                || (flight.phase == Phase.PROPOSED && flight.postponing.get(member))));
    }
}
