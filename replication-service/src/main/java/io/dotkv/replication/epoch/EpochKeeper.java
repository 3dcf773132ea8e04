package io.dotkv.replication.epoch;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.PollAnswer;
import io.dotkv.storage.api.HomeEpoch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link EpochRounds} of one group while commands need them. A round polls the replicas, which renews
 * the leases. It then brings the homes the events that they need, and sends the requests of the {@link EpochPlan}s.
 *
 * <p>{@link #refresh} and {@link #await} on any thread, and all else on the scheduler of the layer.
 */
final class EpochKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(EpochKeeper.class);

    /** The missing elements may be lost, so a home is supplied with them at most once in this time. */
    private static final long SUPPLY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HomeGroup group;
    private final Clock clock;
    private final Scheduler scheduler;
    private final SharedPolls polls;
    private final EpochRounds rounds;
    private final HomeChanges.OfGroup changes;
    private final List<Runnable> waiting = new ArrayList<>();
    private final Map<PartitionId, Supply> supplies = new TreeMap<>();
    private volatile boolean isRunning;
    private volatile boolean isOutdated;
    private Scheduler.Cancellable renewal = () -> {};

    private record Supply(HomeEpoch epoch, CompletionStage<Boolean> hasSucceeded) {}

    EpochKeeper(HomeGroup group, LeaseTable leases, SharedPolls polls, ReplicationPorts ports, HomeChanges changes) {
        this.polls = polls;
        this.group = group;
        this.clock = ports.clock();
        this.scheduler = ports.scheduler();
        this.rounds = new EpochRounds(
                group.electorates(),
                new HomeObservations(
                        group.electorates().getFirst(),
                        group.topology().isGuest(),
                        HomePace.of(group, leases.movedNanos(), clock.monotonicNanos()),
                        clock.monotonicNanos()),
                leases);
        this.changes = changes.of(group);
    }

    /** Begins a round, unless one is running. */
    void refresh() {
        if (!isRunning) {
            await(() -> {});
        }
    }

    /** Runs a task on the scheduler when the leases may have changed. */
    void await(Runnable task) {
        boolean begins;
        synchronized (this) {
            waiting.add(task);
            begins = !isRunning;
            isRunning = true;
        }
        if (begins) {
            scheduler.execute(this::round);
        }
    }

    /** See {@link Homes#supply}. It runs beside the rounds, which would hold up all commands of the partition. */
    void supply(PartitionId partition, HomeEpoch epoch, Consumer<Boolean> taker) {
        int home = group.electorates().getFirst().homeOf(epoch);
        if (home < 0) {
            taker.accept(false);
            return;
        }
        Supply last = supplies.get(partition);
        var _ = (last != null && last.epoch.equals(epoch) ? last : beginSupply(partition, epoch, home))
                .hasSucceeded.thenAccept(taker);
    }

    private Supply beginSupply(PartitionId partition, HomeEpoch epoch, int home) {
        Supply begun = new Supply(
                epoch,
                new HomeCatchUp(group, scheduler, home, new TreeMap<>(Map.of(partition, group.majority())))
                        .run(_ -> {})
                        .thenApply(caughtUp -> caughtUp.contains(partition)));
        supplies.put(partition, begun);
        var _ = begun.hasSucceeded.thenAccept(hasSucceeded -> {
            if (!hasSucceeded) {
                rounds.doubt(partition);
            }
            scheduler.schedule(() -> supplies.remove(partition, begun), hasSucceeded ? SUPPLY_NANOS : 0);
        });
        return begun;
    }

    /** The keepers of a newer topology take over. Returns the partitions whose handover they have to finish. */
    List<PartitionId> outdate() {
        isOutdated = true;
        wake();
        return isRunning ? rounds.beingHandedOver() : List.of();
    }

    private void wake() {
        List<Runnable> woken;
        synchronized (this) {
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        if (!woken.isEmpty()) {
            rounds.asked();
        }
        woken.forEach(Runnable::run);
    }

    private void round() {
        rounds.begin();
        CompletionStage<?> work =
                isOutdated ? CompletableFuture.completedFuture(false) : poll().thenCompose(this::step);
        var _ = work.whenComplete((_, defect) -> {
            renewal.cancel();
            if (defect != null) {
                LOG.error("The home of some partitions could not be determined.", defect);
            }
            wake();
            boolean goesOn;
            synchronized (this) {
                goesOn = rounds.goesOn(!waiting.isEmpty());
                isRunning = goesOn;
            }
            if (goesOn) {
                scheduler.schedule(this::round, rounds.pauseNanos());
            }
        });
    }

    private CompletionStage<LeasePoll.Ended> poll() {
        long responding = group.responding();
        long sentNanos = clock.monotonicNanos();
        LeasePoll poll = rounds.poll(responding, clock.elapsedNanos());
        HomeCall.Poll call = new HomeCall.Poll(
                group.topology().placement(),
                poll.renewals(),
                rounds.toAvoid(List.of(), sentNanos),
                0,
                sentNanos + Canvass.PATIENCE_NANOS);
        return new Canvass<PollAnswer>(
                        group,
                        scheduler,
                        some -> group.majority().isReachedBy(some.answered())
                                && afterWaking(poll.suffice(PollAnswers.of(group, some), clock.elapsedNanos())))
                .ask(responding, replica -> polls.call(group.replicas().get(replica), call))
                .thenApply(all -> afterWaking(
                        poll.end(PollAnswers.of(group, all), sentNanos, clock.monotonicNanos(), clock.elapsedNanos())));
    }

    private <T> T afterWaking(T counted) {
        wake();
        return counted;
    }

    /** Keeps the leases running during a step, so that a slow pull holds up only its own partition. */
    private void renewIn(long nanos) {
        renewal = scheduler.schedule(
                () -> {
                    if (!isOutdated) {
                        renewIn(EpochRequest.LEASE_NANOS / 2);
                        var _ = poll();
                    }
                },
                nanos);
    }

    private CompletionStage<Void> step(LeasePoll.Ended poll) {
        if (isOutdated) {
            return CompletableFuture.completedFuture(null);
        }
        long nowNanos = clock.monotonicNanos();
        changes.polled(poll.tallies(), poll.sentNanos(), nowNanos);
        List<EpochPlan> plans = rounds.polled(poll, group.responding(), group.silent(), nowNanos);
        renewIn(poll.hasNewEpoch() ? 0 : EpochRequest.LEASE_NANOS / 2);
        CompletionStage<Void> change = rounds.mustCompare(poll, plans)
                ? compare(plans).thenCompose(_ -> proposeAtOnce(poll))
                : act(plans, poll.answers());
        // The change may wait for a program, which may itself wait for the home of another partition.
        return catchUpForCommands(plans).thenAcceptBoth(change, (_, _) -> {});
    }

    private CompletionStage<Void> proposeAtOnce(LeasePoll.Ended poll) {
        List<EpochPlan> plans = rounds.afterComparison(poll, clock.monotonicNanos());
        return isOutdated || plans.isEmpty() ? CompletableFuture.completedFuture(null) : act(plans, poll.answers());
    }

    /** Before a home changes, finds the replicas that are far behind, or cannot take the events of the present home. */
    private CompletionStage<Void> compare(List<EpochPlan> plans) {
        return HomeCatchUp.findBehind(group, scheduler).thenCompose(behind -> {
            Table<Integer, PartitionId, Quorum> trials = rounds.forTrials(plans, behind);
            return catchUp(trials, HomeCatchUp::trial)
                    .thenAccept(caughtUp -> rounds.compared(behind, trials, caughtUp, clock.monotonicNanos()));
        });
    }

    private CompletionStage<Void> act(List<EpochPlan> plans, PollAnswers polled) {
        return catchUp(EpochRounds.forHandovers(plans), each -> each.run(_ -> {}))
                .thenCompose(handedOver -> send(plans, handedOver, polled));
    }

    private CompletionStage<Void> catchUpForCommands(List<EpochPlan> plans) {
        Table<Integer, PartitionId, Quorum> forCommands = rounds.forCommands(plans);
        return catchUp(forCommands, each -> each.run(early -> admit(plans, early)))
                .thenAccept(caughtUp -> {
                    rounds.triedForCommands(forCommands, caughtUp, clock.monotonicNanos());
                    admit(plans, caughtUp);
                });
    }

    private void admit(List<EpochPlan> plans, Set<PartitionId> caughtUp) {
        rounds.admit(plans, caughtUp);
        wake();
    }

    /** @param donors by home and partition */
    private CompletionStage<Set<PartitionId>> catchUp(
            Table<Integer, PartitionId, Quorum> donors, Function<HomeCatchUp, CompletionStage<Set<PartitionId>>> how) {
        CompletionStage<Set<PartitionId>> all = CompletableFuture.completedFuture(Set.of());
        for (int home : donors.rowKeySet()) {
            all = all.thenCombine(
                    how.apply(new HomeCatchUp(group, scheduler, home, new TreeMap<>(donors.row(home)))), Sets::union);
        }
        return all;
    }

    private CompletionStage<Void> send(List<EpochPlan> plans, Set<PartitionId> handedOver, PollAnswers polled) {
        ListMultimap<Integer, EpochRequest> requests = rounds.requests(plans, handedOver, clock.monotonicNanos());
        return new Canvass<PollAnswer>(
                        group, scheduler, some -> group.majority().isReachedBy(some.answered()))
                .call(
                        group.which(requests::containsKey),
                        replica -> new HomeCall.Poll(
                                group.topology().placement(),
                                List.copyOf(requests.get(replica)),
                                rounds.toAvoid(plans, clock.monotonicNanos()),
                                polled.answerOf(replica).orElseThrow().life(),
                                clock.monotonicNanos() + Canvass.PATIENCE_NANOS))
                .thenAccept(answers -> rounds.sent(requests, PollAnswers.of(group, answers)));
    }
}
