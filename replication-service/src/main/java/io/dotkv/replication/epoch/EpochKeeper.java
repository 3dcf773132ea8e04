package io.dotkv.replication.epoch;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.PollAnswer;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works on the epochs of one group, in rounds, while commands need them. A round polls the replicas, which renews the
 * leases. It then brings the homes the events that they need, and sends the requests of the {@link EpochPlan}s.
 *
 * <p>{@link #refresh} and {@link #await} on any thread, and all else on the scheduler of the layer.
 */
final class EpochKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(EpochKeeper.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A change that no command waits for is followed for this many rounds. */
    private static final int UNASKED_ROUNDS = 50;

    private final HomeGroup group;
    private final LeaseTable leases;
    private final Clock clock;
    private final Scheduler scheduler;
    private final HomeObservations observations;
    private final HomeChanges.OfGroup changes;
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean isRunning;
    private volatile boolean isOutdated;

    /**
     * How long the last poll has taken. Slow rounds that change no home pause longer, so that they add little to an
     * overload.
     */
    private long pollNanos;

    /** What a majority has promised in the last step. The next poll asks for its leases, which saves a further one. */
    private Map<PartitionId, HomeEpoch> promised = Map.of();

    private int roundsLeft;
    private Scheduler.Cancellable renewal = () -> {};
    private Progress progress = Progress.NONE;

    private enum Progress {
        NONE,
        /** A step is due, but has not succeeded yet. */
        PENDING,
        MADE
    }

    EpochKeeper(HomeGroup group, LeaseTable leases, ReplicationPorts ports, HomeChanges changes) {
        this.group = group;
        this.leases = leases;
        this.clock = ports.clock();
        this.scheduler = ports.scheduler();
        this.observations = new HomeObservations(group, clock.monotonicNanos());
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

    /** The keepers of a newer topology take over. */
    void outdate() {
        isOutdated = true;
        wake();
    }

    private void wake() {
        List<Runnable> woken;
        synchronized (this) {
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        roundsLeft = woken.isEmpty() ? roundsLeft : UNASKED_ROUNDS;
        woken.forEach(Runnable::run);
    }

    private void round() {
        progress = Progress.NONE;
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
                goesOn = !waiting.isEmpty() || (progress != Progress.NONE && --roundsLeft > 0);
                isRunning = goesOn;
            }
            if (goesOn) {
                scheduler.schedule(
                        this::round,
                        switch (progress) {
                            case MADE -> 0;
                            case PENDING -> PAUSE_NANOS;
                            case NONE -> Math.clamp(pollNanos, PAUSE_NANOS, 5 * PAUSE_NANOS);
                        });
            }
        });
    }

    private CompletionStage<LeasePoll.Ended> poll() {
        Map<PartitionId, HomeEpoch> news = promised;
        promised = Map.of();
        return new LeasePoll(group, leases, clock, pollNanos > EpochRequest.LEASE_NANOS / 2, this::wake)
                .run(scheduler, observations.toAvoid(false, clock.monotonicNanos()), news);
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
        pollNanos = poll.tookNanos();
        progress = poll.hasNewEpoch() ? Progress.MADE : Progress.NONE;
        observations.polled(group.responding(), poll.tallies(), nowNanos);
        changes.polled(poll.tallies(), poll.sentNanos(), nowNanos);
        poll.tallies().stream()
                .filter(tally -> tally.isServed(tally.inForce()))
                .map(PromiseTally::inForce)
                .distinct()
                .forEach(leases::served);
        List<EpochPlan> plans = plan(poll);
        renewIn(poll.hasNewEpoch() ? 0 : EpochRequest.LEASE_NANOS / 2);
        // Commands wait while a home has resigned, and the replicas were compared before it did.
        CompletionStage<Void> change = observations.knowsWhoIsBehind(poll.sentNanos())
                        || plans.stream().anyMatch(plan -> plan.predecessors() != 0)
                        || plans.stream().noneMatch(EpochPlan::changesHome)
                ? act(plans, poll.answers())
                : compare(plans).thenCompose(_ -> proposeAtOnce(poll));
        // The change may wait for a program, which may itself wait for the home of another partition.
        return catchUpForCommands(plans).thenAcceptBoth(change, (_, _) -> {});
    }

    private List<EpochPlan> plan(LeasePoll.Ended poll) {
        return EpochPlan.ofAll(
                poll.tallies(), observations.circumstances(poll, clock.monotonicNanos()), leases::latestOf);
    }

    /** Commands wait during a takeover, so a quick comparison is followed by no further poll. */
    private CompletionStage<Void> proposeAtOnce(LeasePoll.Ended poll) {
        List<EpochPlan> plans = plan(poll);
        return !isOutdated
                        && clock.monotonicNanos() - poll.sentNanos() < EpochRequest.LEASE_NANOS / 2
                        && plans.stream().allMatch(plan -> plan.step() == EpochPlan.Step.PROPOSE)
                ? act(plans, poll.answers())
                : CompletableFuture.completedFuture(null);
    }

    /** Before a home changes, finds the replicas that are far behind, or cannot take the events of the present home. */
    private CompletionStage<Void> compare(List<EpochPlan> plans) {
        return HomeCatchUp.findBehind(group, scheduler).thenCompose(behind -> {
            Table<Integer, PartitionId, Quorum> trials = TreeBasedTable.create();
            for (EpochPlan plan : plans) {
                if (plan.step() == EpochPlan.Step.RESIGN && (behind >>> plan.home() & 1) == 0) {
                    int present = plan.tally().electorate().homeOf(plan.tally().inForce());
                    trials.put(plan.home(), plan.partition(), new Quorum(1L << present, 1));
                }
            }
            return catchUp(trials, _ -> {}).thenAccept(caughtUp -> {
                observations.compared(behind, failed(trials, caughtUp), clock.monotonicNanos());
                progress = Progress.MADE;
            });
        });
    }

    private long failed(Table<Integer, PartitionId, Quorum> tried, Set<PartitionId> caughtUp) {
        return group.which(home -> !caughtUp.containsAll(tried.row(home).keySet()));
    }

    private CompletionStage<Void> act(List<EpochPlan> plans, Canvass<PollAnswer> polled) {
        Table<Integer, PartitionId, Quorum> forHandovers = TreeBasedTable.create();
        for (EpochPlan plan : plans) {
            long resigned = plan.predecessors();
            if (resigned != 0) {
                forHandovers.put(plan.home(), plan.partition(), new Quorum(resigned, Long.bitCount(resigned)));
            }
        }
        return catchUp(forHandovers, _ -> {}).thenCompose(handedOver -> send(plans, handedOver, polled));
    }

    private CompletionStage<Void> catchUpForCommands(List<EpochPlan> plans) {
        Table<Integer, PartitionId, Quorum> forCommands = TreeBasedTable.create();
        for (EpochPlan plan : plans) {
            HomeEpoch inForce = plan.tally().inForce();
            if (leases.of(plan.partition()).needsCatchUp(plan.tally())
                    && plan.tally().isServed(inForce)) {
                forCommands.put(
                        plan.tally().electorate().homeOf(inForce),
                        plan.partition(),
                        plan.tally().donors());
            }
        }
        return catchUp(forCommands, early -> admit(plans, early)).thenAccept(caughtUp -> {
            observations.stillLacking(failed(forCommands, caughtUp), clock.monotonicNanos());
            admit(plans, caughtUp);
        });
    }

    private void admit(List<EpochPlan> plans, Set<PartitionId> caughtUp) {
        for (EpochPlan plan : plans) {
            if (caughtUp.contains(plan.partition())) {
                leases.update(plan.partition(), lease -> lease.isOf(plan.tally()) ? lease.caughtUp(true) : lease);
            }
        }
        wake();
    }

    /** @param donors by home and partition */
    private CompletionStage<Set<PartitionId>> catchUp(
            Table<Integer, PartitionId, Quorum> donors, Consumer<Set<PartitionId>> beforePull) {
        CompletionStage<Set<PartitionId>> all = CompletableFuture.completedFuture(Set.of());
        for (int home : donors.rowKeySet()) {
            all = all.thenCombine(
                    new HomeCatchUp(group, scheduler, home, new TreeMap<>(donors.row(home))).run(beforePull),
                    Sets::union);
        }
        return all;
    }

    private HomeEpoch nextEpochOf(int home) {
        return observations.highest().next(home).max(leases.latestOf(home));
    }

    private CompletionStage<Void> send(List<EpochPlan> plans, Set<PartitionId> handedOver, Canvass<PollAnswer> polled) {
        ListMultimap<Integer, EpochRequest> requests =
                MultimapBuilder.treeKeys().arrayListValues().build();
        for (EpochPlan plan : plans) {
            for (int replica = 0; replica < group.replicas().size(); replica++) {
                EpochRequest request =
                        plan.requestTo(replica, this::nextEpochOf, handedOver.contains(plan.partition()));
                if (request != null) {
                    requests.put(replica, request);
                }
            }
            if (plan.step() == EpochPlan.Step.RESIGN) {
                observations.drains(clock.monotonicNanos());
            }
        }
        boolean changesHome = plans.stream().anyMatch(EpochPlan::changesHome);
        progress = changesHome && progress == Progress.NONE ? Progress.PENDING : progress;
        return new Canvass<PollAnswer>(
                        group, scheduler, some -> group.majority().isReachedBy(some.answered()))
                .call(
                        group.which(requests::containsKey),
                        replica -> new HomeCall.Poll(
                                group.topology().placement(),
                                List.copyOf(requests.get(replica)),
                                observations.toAvoid(changesHome, clock.monotonicNanos()),
                                polled.answerOf(replica).orElseThrow().life(),
                                clock.monotonicNanos() + Canvass.PATIENCE_NANOS))
                .thenAccept(answers -> sent(requests, answers));
    }

    private void sent(ListMultimap<Integer, EpochRequest> requests, Canvass<PollAnswer> answers) {
        Table<PartitionId, HomeEpoch, Long> promisers = TreeBasedTable.create();
        promised = new TreeMap<>();
        requests.keySet()
                .forEach(replica -> answers.answerOf(replica).ifPresent(answer -> {
                    EpochRequest first = requests.get(replica).getFirst();
                    HomePromise after = answer.promises().getFirst();
                    boolean isDone = first.next().isNone()
                            ? after.resigned().equals(first.expected())
                            : after.promised().equals(first.next());
                    progress = isDone ? Progress.MADE : progress;
                    for (int at = 0; at < answer.promises().size(); at++) {
                        EpochRequest request = requests.get(replica).get(at);
                        if (answer.promises().get(at).promised().equals(request.next())
                                && group.majority()
                                        .isReachedBy(promisers
                                                .row(request.partition())
                                                .merge(request.next(), 1L << replica, Long::sum))) {
                            promised.put(request.partition(), request.next());
                        }
                    }
                }));
    }
}
