package io.dotkv.replication.epoch;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Decides the rounds of one coordinator for the epochs of one group: what a poll asks for, which replicas must catch
 * up, which requests follow, and when the next round begins. The methods stand in the order of a round.
 *
 * <p>The tables name the donors of a catch-up, by home and partition. One thread at a time.
 */
final class EpochRounds {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A change that no command waits for is followed for this many rounds. */
    private static final int UNASKED_ROUNDS = 50;

    private final List<Electorate> electorates;

    /** Any of the electorates, which all have the same members and the same majority. */
    private final Electorate group;

    private final LeaseTable leases;
    private final HomeObservations observations;

    /**
     * How long the last poll has taken. Slow rounds that change no home pause longer, so that they add little to an
     * overload.
     */
    private long pollNanos;

    /** What a majority has promised in the last step. The next poll asks for its leases, which saves a further one. */
    private Map<PartitionId, HomeEpoch> promised = Map.of();

    /**
     * The set of the homes that the last step has replaced. A proposal that loses blames nobody, because its home still
     * serves other nodes, and would have to hand over.
     */
    private long replaced;

    private List<EpochPlan> lastPlans = List.of();
    private int roundsLeft;
    private Progress progress = Progress.NONE;

    private enum Progress {
        NONE,
        /** A step is due, but has not succeeded yet. */
        PENDING,
        MADE
    }

    EpochRounds(List<Electorate> electorates, HomeObservations observations, LeaseTable leases) {
        this.electorates = electorates;
        this.group = electorates.getFirst();
        this.leases = leases;
        this.observations = observations;
        this.pollNanos = leases.pollNanos();
    }

    /** A command has waited for this round. */
    void asked() {
        roundsLeft = UNASKED_ROUNDS;
    }

    void begin() {
        progress = Progress.NONE;
    }

    LeasePoll poll(long responding, long elapsedNanos) {
        List<EpochRequest> renewals = new ArrayList<>(electorates.size());
        for (Electorate each : electorates) {
            HomeEpoch epoch =
                    leases.of(each.partition()).toRenew().max(promised.getOrDefault(each.partition(), HomeEpoch.NONE));
            int home = each.homeOf(epoch);
            // A lease that this node cannot use would only keep the others from a takeover.
            boolean isOfUse = home >= 0
                    && (responding >>> home & 1) != 0
                    && each.majority().isReachedBy(responding);
            renewals.add(
                    new EpochRequest(each.partition(), EpochRequest.Action.LEASE, isOfUse ? epoch : HomeEpoch.NONE));
        }
        promised = Map.of();
        observations.responded(responding);
        return new LeasePoll(electorates, leases, renewals, pollNanos > EpochRequest.LEASE_NANOS / 2, elapsedNanos);
    }

    /** The members that a call for these plans names as those to avoid. A poll has no plans. */
    List<Integer> toAvoid(List<EpochPlan> plans, long nowNanos) {
        List<Integer> own = observations.toAvoid(replaced, nowNanos);
        return plans.stream().anyMatch(plan -> plan.step() == EpochPlan.Step.RESIGN)
                ? Stream.concat(own.stream(), observations.avoidedHome().stream())
                        .distinct()
                        .toList()
                : own;
    }

    List<EpochPlan> polled(LeasePoll.Ended poll, long responding, long silent, long nowNanos) {
        replaced = 0;
        pollNanos = poll.tookNanos();
        leases.pollTook(pollNanos);
        progress = poll.hasNewEpoch() ? Progress.MADE : Progress.NONE;
        observations.polled(responding, silent, poll.tallies(), nowNanos);
        poll.tallies().stream()
                .filter(tally -> tally.isServed(tally.inForce()))
                .map(PromiseTally::inForce)
                .distinct()
                .forEach(epoch -> leases.served(epoch, nowNanos));
        return plan(poll, nowNanos);
    }

    private List<EpochPlan> plan(LeasePoll.Ended poll, long nowNanos) {
        lastPlans = EpochPlan.ofAll(
                poll.tallies(), observations.circumstances(poll, nowNanos), home -> leases.settledOf(home, nowNanos));
        return lastPlans;
    }

    /** A home that has resigned holds up the next step of a move, even if no command waits for its successor. */
    List<PartitionId> beingHandedOver() {
        return lastPlans.stream()
                .filter(plan -> plan.step() == EpochPlan.Step.RESIGN || plan.predecessors() != 0)
                .map(EpochPlan::partition)
                .toList();
    }

    /** What the homes in force need before their first command. */
    Table<Integer, PartitionId, Quorum> forCommands(List<EpochPlan> plans) {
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
        return forCommands;
    }

    void admit(List<EpochPlan> plans, Set<PartitionId> caughtUp) {
        for (EpochPlan plan : plans) {
            if (caughtUp.contains(plan.partition())) {
                leases.update(plan.partition(), lease -> lease.isOf(plan.tally()) ? lease.caughtUp(true) : lease);
            }
        }
    }

    /** The home could not be brought the events that it lacks. Commands wait until it has them, or is replaced. */
    void doubt(PartitionId partition) {
        leases.update(partition, lease -> lease.caughtUp(false));
    }

    void triedForCommands(Table<Integer, PartitionId, Quorum> tried, Set<PartitionId> caughtUp, long nowNanos) {
        observations.stillLacking(failed(tried, caughtUp), nowNanos);
    }

    /**
     * Whether the replicas must be compared before these plans change a home. That is not repeated once a home has
     * resigned, because commands wait from then on.
     */
    boolean mustCompare(LeasePoll.Ended poll, List<EpochPlan> plans) {
        return !observations.knowsWhoIsBehind(poll.sentNanos())
                && plans.stream().anyMatch(EpochPlan::changesHome)
                && plans.stream().allMatch(plan -> plan.predecessors() == 0);
    }

    /** Before a home resigns, its successor shows that it can take its events, unless commands already wait. */
    Table<Integer, PartitionId, Quorum> forTrials(List<EpochPlan> plans, long behind) {
        Table<Integer, PartitionId, Quorum> trials = TreeBasedTable.create();
        for (EpochPlan plan : plans) {
            int present = plan.tally().electorate().homeOf(plan.tally().inForce());
            if (plan.step() == EpochPlan.Step.RESIGN
                    && (behind >>> plan.home() & 1) == 0
                    && !observations.isAvoided(present)) {
                trials.put(plan.home(), plan.partition(), new Quorum(1L << present, 1));
            }
        }
        return trials;
    }

    void compared(long behind, Table<Integer, PartitionId, Quorum> trials, Set<PartitionId> caughtUp, long nowNanos) {
        observations.compared(behind, failed(trials, caughtUp), nowNanos);
        progress = Progress.MADE;
    }

    private long failed(Table<Integer, PartitionId, Quorum> tried, Set<PartitionId> caughtUp) {
        return group.indexes(home -> !caughtUp.containsAll(tried.row(home).keySet()));
    }

    /** The plans that need no further poll after a quick comparison, because commands wait during a takeover. */
    List<EpochPlan> afterComparison(LeasePoll.Ended poll, long nowNanos) {
        List<EpochPlan> plans = plan(poll, nowNanos);
        return nowNanos - poll.sentNanos() < EpochRequest.LEASE_NANOS / 2
                        && plans.stream().allMatch(plan -> plan.step() == EpochPlan.Step.PROPOSE)
                ? plans
                : List.of();
    }

    static Table<Integer, PartitionId, Quorum> forHandovers(List<EpochPlan> plans) {
        Table<Integer, PartitionId, Quorum> forHandovers = TreeBasedTable.create();
        for (EpochPlan plan : plans) {
            long resigned = plan.predecessors();
            if (resigned != 0) {
                forHandovers.put(plan.home(), plan.partition(), new Quorum(resigned, Long.bitCount(resigned)));
            }
        }
        return forHandovers;
    }

    /** The requests for each replica. */
    ListMultimap<Integer, EpochRequest> requests(List<EpochPlan> plans, Set<PartitionId> handedOver, long nowNanos) {
        ListMultimap<Integer, EpochRequest> requests =
                MultimapBuilder.treeKeys().arrayListValues().build();
        for (EpochPlan plan : plans) {
            for (int replica = 0; replica < group.members().size(); replica++) {
                EpochRequest request =
                        plan.requestTo(replica, this::nextEpochOf, handedOver.contains(plan.partition()));
                if (request != null) {
                    requests.put(replica, request);
                }
            }
            if (plan.step() == EpochPlan.Step.RESIGN) {
                observations.drains(nowNanos);
            }
        }
        boolean changesHome = plans.stream().anyMatch(EpochPlan::changesHome);
        progress = changesHome && progress == Progress.NONE ? Progress.PENDING : progress;
        return requests;
    }

    private HomeEpoch nextEpochOf(int home) {
        return observations.highest().next(home).max(leases.latestOf(home));
    }

    void sent(ListMultimap<Integer, EpochRequest> requests, PollAnswers answers) {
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
        replaced = lastPlans.stream()
                .filter(plan -> promised.containsKey(plan.partition()))
                .mapToLong(EpochPlan::replaced)
                .reduce(0, (some, more) -> some | more);
    }

    /** Ends a round, and tells whether another one follows. */
    boolean goesOn(boolean isAwaited) {
        return isAwaited || (progress != Progress.NONE && --roundsLeft > 0);
    }

    long pauseNanos() {
        return switch (progress) {
            case MADE -> 0;
            case PENDING -> PAUSE_NANOS;
            case NONE -> Math.clamp(pollNanos, PAUSE_NANOS, 5 * PAUSE_NANOS);
        };
    }
}
