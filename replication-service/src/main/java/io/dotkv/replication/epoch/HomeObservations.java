package io.dotkv.replication.epoch;

import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * What a coordinator remembers of a group from one poll to the next, in order to choose a home that all can use, and
 * not to hurry.  One thread at a time.
 */
final class HomeObservations {

    /** A replica is avoided when it has been silent for this time. */
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * A replica is avoided when there has been no connection to it for this time. That is longer than a busy node takes
     * to reconnect, because the handovers that follow hold up the commands of all nodes.
     */
    private static final long UNREACHABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);

    /** The time that the proposal of another coordinator gets to reach all replicas, in addition to two round trips. */
    private static final long PROPOSAL_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long DRAIN_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** The same while the partitions of the group have several homes, because programs wait until they have one. */
    private static final long UNITE_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Electorate group;
    private final HomePace pace;
    private final boolean isGuest;
    private final long[] missedSinceNanos;
    private long missed;
    private long silent;
    private long polledNanos;
    private long behind;
    private long avoided;
    private long comparedNanos;

    /** The replicas that have failed their last trial. Others hear only of two in a row. */
    private long failed;

    private long lacking;
    private long lackingSinceNanos;
    private HomeEpoch highest = HomeEpoch.NONE;
    private long highestSinceNanos;
    private long drainBeganNanos;
    private boolean hasOneHome = true;

    /** @param isGuest whether the coordinator is in another region than the replicas */
    HomeObservations(Electorate group, boolean isGuest, HomePace pace, long nowNanos) {
        this.pace = pace;
        this.group = group;
        this.isGuest = isGuest;
        this.missedSinceNanos = new long[group.members().size()];
        this.polledNanos = nowNanos;
        this.comparedNanos = nowNanos - REMEMBERED_NANOS;
        this.highestSinceNanos = nowNanos;
        this.drainBeganNanos = nowNanos - DRAIN_AGAIN_NANOS;
    }

    /**
     * @param responding the set of the replicas that respond. A coordinator without a majority blames none of them
     * @param silentNow the set of those that have missed their heartbeats
     */
    void polled(long responding, long silentNow, List<PromiseTally> tallies, long nowNanos) {
        silent = silentNow;
        long before = nowNanos - polledNanos < REMEMBERED_NANOS ? missed : 0;
        polledNanos = nowNanos;
        missed = group.majority().isReachedBy(responding) ? group.indexes(_ -> true) & ~responding : 0;
        for (long news = missed & ~before; news != 0; news &= news - 1) {
            missedSinceNanos[Long.numberOfTrailingZeros(news)] = nowNanos;
        }
        hasOneHome = haveOneHome(tallies);
        HomeEpoch found = tallies.stream().map(PromiseTally::highest).reduce(HomeEpoch.NONE, HomeEpoch::max);
        if (found.isAfter(highest)) {
            highest = found;
            highestSinceNanos = nowNanos;
            drainBeganNanos = nowNanos - DRAIN_AGAIN_NANOS;
        }
    }

    /**
     * These replicas respond at the start of a poll, so two short losses of a connection do not count as a long one.
     */
    void responded(long responding) {
        missed &= ~responding;
    }

    /** Whether the last poll has shown that some coordinator cannot use a replica. */
    boolean isAvoided(int replica) {
        return (avoided >>> replica & 1) != 0;
    }

    HomeEpoch highest() {
        return highest;
    }

    /** A round asks this for the sending of its poll. Otherwise slow polls would outlast each comparison. */
    boolean knowsWhoIsBehind(long atNanos) {
        return atNanos - comparedNanos < REMEMBERED_NANOS;
    }

    /** @param failedNow the set of the replicas that have just failed to take the events of the present home */
    void compared(long foundBehind, long failedNow, long nowNanos) {
        behind = foundBehind | (failed & failedNow);
        failed = failedNow;
        comparedNanos = nowNanos;
    }

    /** @param homes the set of the homes that have just failed to catch up, as a full one does */
    void stillLacking(long homes, long nowNanos) {
        lackingSinceNanos = homes == lacking ? lackingSinceNanos : nowNanos;
        lacking = isGuest ? 0 : homes;
    }

    void drains(long nowNanos) {
        drainBeganNanos = nowNanos - drainBeganNanos < drainAgainNanos() ? drainBeganNanos : nowNanos;
    }

    private long drainAgainNanos() {
        return hasOneHome ? DRAIN_AGAIN_NANOS : UNITE_AGAIN_NANOS;
    }

    /**
     * The members that all coordinators should avoid. A guest from another region blames none.
     *
     * @param replaced the set of the homes that have just been replaced. They are avoided at once, so that a node which
     *     hangs again and again does not get the commands back each time
     */
    List<Integer> toAvoid(long replaced, long nowNanos) {
        if (isGuest) {
            return List.of();
        }
        long lately = nowNanos - polledNanos < REMEMBERED_NANOS ? missed : 0;
        long set = behindAt(nowNanos) | (lately & (replaced | group.indexes(this::isMissedForLong)));
        return IntStream.range(0, missedSinceNanos.length)
                .filter(replica -> (set >>> replica & 1) != 0)
                .mapToObj(group.members()::get)
                .toList();
    }

    private boolean isMissedForLong(int replica) {
        boolean isSilent = (silent >>> replica & 1) != 0;
        return polledNanos - missedSinceNanos[replica] >= (isSilent ? SILENT_NANOS : UNREACHABLE_NANOS);
    }

    /** What a call that asks for a resignation passes on. The home has not heard it from the node that is cut off. */
    List<Integer> avoidedHome() {
        return !isGuest && group.homeOf(highest) >= 0 && isAvoided(group.homeOf(highest))
                ? List.of(highest.home())
                : List.of();
    }

    private long behindAt(long nowNanos) {
        return (knowsWhoIsBehind(nowNanos) ? behind : 0) | (nowNanos - lackingSinceNanos >= STUCK_NANOS ? lacking : 0);
    }

    EpochPlan.Circumstances circumstances(LeasePoll.Ended poll, long nowNanos) {
        long stopping = 0;
        long partial = 0;
        avoided = 0;
        for (int replica = 0; replica < missedSinceNanos.length; replica++) {
            HomeCall.PollAnswer answer = poll.answers().answerOf(replica).orElse(null);
            if (answer != null) {
                stopping |= answer.isStopping() ? 1L << replica : 0;
                partial |= answer.promises().stream()
                                .anyMatch(promise -> promise.standing() == HomePromise.Standing.CATCHING_UP)
                        ? 1L << replica
                        : 0;
                // What a home says of itself was only passed on to it, and would keep itself alive.
                avoided |= ~(1L << replica)
                        & group.indexes(other ->
                                answer.avoided().contains(group.members().get(other)));
            }
        }
        long drainedNanos = nowNanos - drainBeganNanos;
        // Only this coordinator knows of a failed trial. If it deposed a home for that, the others would elect it
        // again.
        long present = group.which(member -> member == highest.home());
        long doubted = failed & ~present;
        long drainNanos = (avoided & present) == 0 ? EpochRequest.DRAIN_NANOS : EpochRequest.URGENT_DRAIN_NANOS;
        return new EpochPlan.Circumstances(
                new HomeRanking(
                        stopping,
                        partial,
                        behindAt(nowNanos) | (knowsWhoIsBehind(poll.sentNanos()) ? behind | doubted : 0),
                        avoided,
                        !pace.maySpread(nowNanos) && hasOneHome),
                nowNanos - highestSinceNanos < PROPOSAL_NANOS + 2 * poll.tookNanos(),
                poll.tookNanos() < EpochRequest.LEASE_NANOS,
                stopping != 0 || drainedNanos < drainNanos || drainedNanos >= drainAgainNanos(),
                pace.mayAlign(nowNanos));
    }

    /** Programs rely on one home for the partitions of a group. */
    private static boolean haveOneHome(List<PromiseTally> tallies) {
        return tallies.stream()
                        .filter(tally -> tally.isServed(tally.inForce()))
                        .mapToInt(tally -> tally.inForce().home())
                        .distinct()
                        .count()
                <= 1;
    }
}
