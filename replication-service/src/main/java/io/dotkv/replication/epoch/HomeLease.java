package io.dotkv.replication.epoch;

import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;

/**
 * What one coordinator knows of the home of one partition. Two rules keep acknowledged commands from conflicting:
 *
 * <ol>
 *   <li>A reply is given only if the command's epoch still counts. The commit of its batch shows that. For a command
 *       that changes nothing, a running lease shows it, and so does a poll that has begun afterwards.
 *   <li>A command is sent to a home only if that home has all events that a majority had after the epoch was
 *       established. By the first rule, these include each acknowledged change of the epochs that have ended.
 * </ol>
 *
 * <p>Times are those of {@code Clock.elapsedNanos}, so a lease also ends while the machine sleeps.
 *
 * @param epoch the epoch in force
 * @param placement the version of the partition's placement at the poll
 * @param counting the epochs whose commands still count
 * @param isGranted whether a majority has granted a lease in the poll
 * @param isWanted whether the next poll asks for a lease. A lease for a home that has failed would delay its successor
 */
record HomeLease(
        HomeEpoch epoch,
        long placement,
        List<HomeEpoch> counting,
        Poll poll,
        boolean isGranted,
        boolean isWanted,
        boolean isEstablished,
        boolean isCaughtUp) {

    static final HomeLease NONE =
            new HomeLease(HomeEpoch.NONE, -1, List.of(), new Poll(0, 0, 0, false), false, false, false, false);

    /**
     * @param number counts the polls of this coordinator in the order in which they begin
     * @param freshNanos from when commands may be sent for the time of a lease. If round trips take so long that little
     *     of a lease would be left, this is the time of the answers, and replies then wait for a further poll
     * @param isOver whether no further answers are awaited
     */
    record Poll(long number, long sentNanos, long freshNanos, boolean isOver) {}

    /** The epoch for which the next poll asks for a lease. */
    HomeEpoch toRenew() {
        return isWanted ? epoch : HomeEpoch.NONE;
    }

    /**
     * @param renewed the epoch for which the poll has asked for a lease
     * @param outlastsMoves whether a home that has caught up need not do so again after a step of a move
     */
    HomeLease after(Poll next, HomeEpoch renewed, PromiseTally tally, boolean outlastsMoves) {
        HomeEpoch found = tally.inForce();
        if (next.number < poll.number || (found.isNone() && !(next.isOver && tally.hasMajority()))) {
            return this;
        }
        List<HomeEpoch> stillCounting = tally.counting();
        long version = tally.electorate().placement();
        return new HomeLease(
                found,
                version,
                stillCounting,
                next,
                !found.isNone() && found.equals(renewed),
                tally.isServed(found) || tally.isAwaited(found),
                tally.isEstablished() || (isEstablished && found.equals(epoch)),
                isCaughtUp && (outlastsMoves || version == placement) && stillCounting.contains(epoch));
    }

    HomeLease caughtUp(boolean isSo) {
        return new HomeLease(epoch, placement, counting, poll, isGranted, isWanted, isEstablished, isSo);
    }

    /** Whether no later poll has found another epoch or placement than the tally has. */
    boolean isOf(PromiseTally tally) {
        return epoch.equals(tally.inForce()) && placement == tally.electorate().placement();
    }

    boolean needsCatchUp(PromiseTally tally) {
        return isOf(tally) && isEstablished && !isCaughtUp;
    }

    /** Whether commands may be sent to the home. */
    boolean isUsable(long underPlacement, long nowNanos) {
        return isGranted
                && isWanted
                && isEstablished
                && isCaughtUp
                && placement == underPlacement
                && nowNanos - poll.freshNanos < EpochRequest.LEASE_NANOS;
    }

    boolean isOlderThan(long nanos, long nowNanos) {
        return poll.number == 0 || nowNanos - poll.sentNanos >= nanos;
    }

    /** @param lastPoll the number of the last poll that had begun when the command ended */
    EpochVerdict judge(HomeEpoch ofCommand, long lastPoll, long nowNanos) {
        boolean isLater = poll.number > lastPoll;
        if (counting.contains(ofCommand)) {
            return isLater || (isGranted && !isOlderThan(EpochRequest.LEASE_NANOS, nowNanos))
                    ? EpochVerdict.COUNTS
                    : EpochVerdict.UNKNOWN;
        }
        return isLater && poll.isOver ? EpochVerdict.ENDED : EpochVerdict.UNKNOWN;
    }
}
