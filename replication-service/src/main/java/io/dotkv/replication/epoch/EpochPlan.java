package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.EpochRequest.Action;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The next step for one partition, concluded from one poll. Each of its requests names the promise that the poll has
 * found, so a replica ignores the step if another coordinator was faster.
 *
 * <p>A <i>handover</i> takes two steps: the home resigns, and when the successor has all its events, the replicas
 * inherit. A <i>takeover</i> needs no word of the home: the replicas promise when their leases have run out.
 *
 * @param home the index of the replica that is to be the home; -1 if that is open
 */
record EpochPlan(PromiseTally tally, Step step, int home) {

    enum Step {
        WAIT,
        /** The home stays, and the replicas that have missed its epoch promise it. */
        KEEP,
        RESIGN,
        PROPOSE
    }

    /**
     * @param isPatient whether a proposal that lacks promises is so new that its proposer may still be at work
     * @param wasQuick whether the poll was shorter than a lease. During a longer one, a replica can have promised a
     *     later epoch than the others have reported, and forgotten it
     * @param mayDrain false for a while after a home has failed to resign
     * @param mayAlign whether a home may get a new epoch only to have the same one in all its partitions
     */
    record Circumstances(
            HomeRanking ranking, boolean isPatient, boolean wasQuick, boolean mayDrain, boolean mayAlign) {}

    /**
     * Plans for the partitions of a group. Those with the same home get the same epoch, so that they can share calls.
     *
     * @param latestOf gives the latest epoch of a home in all groups
     */
    static List<EpochPlan> ofAll(
            List<PromiseTally> tallies, Circumstances circumstances, IntFunction<HomeEpoch> latestOf) {
        List<EpochPlan> plans =
                tallies.stream().map(tally -> of(tally, circumstances)).toList();
        List<HomeEpoch> kept = plans.stream()
                .filter(plan -> plan.step == Step.KEEP)
                .map(plan -> plan.tally.inForce())
                .distinct()
                .toList();
        boolean areAlike = kept.stream().mapToInt(HomeEpoch::home).distinct().count() == kept.size()
                && kept.stream().noneMatch(epoch -> latestOf.apply(epoch.home()).isAfter(epoch));
        return areAlike
                        || !circumstances.mayAlign
                        || circumstances.isPatient
                        || !tallies.stream().allMatch(PromiseTally::isEstablished)
                ? plans
                : plans.stream()
                        .map(plan -> plan.step == Step.KEEP ? new EpochPlan(plan.tally, Step.PROPOSE, plan.home) : plan)
                        .toList();
    }

    private static EpochPlan of(PromiseTally tally, Circumstances circumstances) {
        HomeEpoch inForce = tally.inForce();
        HomeEpoch highest = tally.highest();
        HomePromise proposed = tally.ofHome(highest);
        boolean isUnderWay = !highest.equals(inForce) || (proposed.isPresent() && highest.isAfter(proposed.promised()));
        if (!tally.hasMajority()
                || tally.isAwaited(inForce.isNone() ? highest : inForce)
                || (isUnderWay && circumstances.isPatient)) {
            return new EpochPlan(tally, Step.WAIT, -1);
        }
        HomeEpoch latest = tally.isServed(inForce) ? inForce : highest;
        if (!tally.isServed(latest)) {
            int best = circumstances.ranking.best(tally, -1);
            return new EpochPlan(tally, best < 0 ? Step.WAIT : Step.PROPOSE, best);
        }
        int present = tally.electorate().homeOf(latest);
        if (isUnderWay) {
            // An epoch without a majority is never completed: it may be an old one, whose successor was forgotten.
            return new EpochPlan(tally, Step.PROPOSE, present);
        }
        int best = circumstances.ranking.best(tally, present);
        return best != present
                        && circumstances.mayDrain
                        && tally.isEstablished()
                        && tally.of(best).promised().equals(inForce)
                ? new EpochPlan(tally, Step.RESIGN, best)
                : new EpochPlan(tally, circumstances.wasQuick ? Step.KEEP : Step.WAIT, present);
    }

    PartitionId partition() {
        return tally.electorate().partition();
    }

    /** Whether the step leads to another home, or to the first. */
    boolean changesHome() {
        return step == Step.RESIGN
                || (step == Step.PROPOSE && !tally.isServed(tally.inForce()) && !tally.isServed(tally.highest()));
    }

    /** The set with the home that the step replaces, if it replaces one. */
    long replaced() {
        int present = tally.electorate().homeOf(tally.inForce().isNone() ? tally.highest() : tally.inForce());
        return changesHome() && present >= 0 ? 1L << present : 0;
    }

    /** The set of the homes that have resigned, and whose events the next home needs for a handover. */
    long predecessors() {
        long set = 0;
        for (int replica = 0;
                step == Step.PROPOSE && replica < tally.electorate().members().size();
                replica++) {
            HomeEpoch promised = tally.of(replica).promised();
            set |= tally.isResigned(promised) ? 1L << tally.electorate().homeOf(promised) : 0;
        }
        return set;
    }

    /**
     * What to ask of a replica; null for nothing.
     *
     * @param nextOf gives the epoch to propose for a home
     * @param isHandedOver whether the next home has all events of its {@link #predecessors}
     */
    @Nullable
    EpochRequest requestTo(int replica, IntFunction<HomeEpoch> nextOf, boolean isHandedOver) {
        HomePromise promise = tally.of(replica);
        HomeEpoch inForce = tally.inForce();
        return switch (step) {
            case WAIT -> null;
            case KEEP ->
                !promise.isLeased() && inForce.isAfter(promise.promised())
                        ? new EpochRequest(partition(), Action.PROMISE, promise.promised(), inForce)
                        : null;
            case RESIGN ->
                replica == tally.electorate().homeOf(inForce)
                        ? new EpochRequest(partition(), Action.RESIGN, inForce)
                        : null;
            case PROPOSE -> {
                // A proposal that cannot win would only make some replicas refuse the batches of the present home.
                long willing = tally.which(each -> !each.isLeased() || inherits(each, isHandedOver));
                boolean wins = (willing >>> home & 1) != 0
                        && tally.electorate().joint().isReachedBy(willing);
                yield wins && promise.isPresent()
                        ? new EpochRequest(
                                partition(),
                                inherits(promise, isHandedOver) ? Action.INHERIT : Action.PROMISE,
                                promise.promised(),
                                nextOf.apply(tally.electorate().members().get(home)))
                        : null;
            }
        };
    }

    private boolean inherits(HomePromise promise, boolean isHandedOver) {
        HomeEpoch promised = promise.promised();
        return tally.isServed(promised)
                ? tally.electorate().homeOf(promised) == home
                : isHandedOver && tally.isResigned(promised);
    }
}
