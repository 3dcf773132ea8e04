package io.dotkv.replication.epoch;

import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Counts one poll of the replicas of a group, which renews the leases of its partitions. One thread at a time. */
final class LeasePoll {

    private final List<Electorate> electorates;
    private final LeaseTable leases;
    private final List<EpochRequest> renewals;
    private final boolean followsSlowPoll;
    private final long number;
    private final long leasedNanos;

    /** @param hasNewEpoch whether an epoch was found for which no lease had been asked */
    record Ended(
            PollAnswers answers, List<PromiseTally> tallies, long sentNanos, long tookNanos, boolean hasNewEpoch) {}

    /** @param elapsedNanos here and below, the present {@code Clock.elapsedNanos} */
    LeasePoll(
            List<Electorate> electorates,
            LeaseTable leases,
            List<EpochRequest> renewals,
            boolean followsSlowPoll,
            long elapsedNanos) {
        this.electorates = electorates;
        this.leases = leases;
        this.renewals = renewals;
        this.followsSlowPoll = followsSlowPoll;
        this.number = leases.nextPoll();
        this.leasedNanos = elapsedNanos;
    }

    List<EpochRequest> renewals() {
        return renewals;
    }

    /** Counts the answers of a majority, so that commands need not wait for the slowest replica. */
    boolean suffice(PollAnswers some, long elapsedNanos) {
        return count(some, false, elapsedNanos).stream()
                .allMatch(tally -> tally.isServed(tally.inForce())
                        && leases.of(tally.electorate().partition()).isEstablished());
    }

    Ended end(PollAnswers all, long sentNanos, long nowNanos, long elapsedNanos) {
        List<PromiseTally> tallies = count(all, true, elapsedNanos);
        boolean hasNewEpoch = IntStream.range(0, tallies.size()).anyMatch(at -> {
            HomeEpoch found = tallies.get(at).inForce();
            return !found.equals(renewals.get(at).expected()) && tallies.get(at).isServed(found);
        });
        return new Ended(all, tallies, sentNanos, nowNanos - sentNanos, hasNewEpoch);
    }

    private List<PromiseTally> count(PollAnswers answers, boolean isOver, long elapsedNanos) {
        HomeLease.Poll poll =
                new HomeLease.Poll(number, leasedNanos, followsSlowPoll ? elapsedNanos : leasedNanos, isOver);
        List<PromiseTally> tallies = new ArrayList<>(renewals.size());
        for (int at = 0; at < renewals.size(); at++) {
            List<HomePromise> promises = answers.promisesFor(at);
            Electorate electorate = electorates.get(at);
            PromiseTally tally = at == 0
                    ? new PromiseTally(electorate, promises)
                    : tallies.getLast().next(electorate, promises);
            HomeEpoch renewed = renewals.get(at).expected();
            leases.polled(poll, renewed, tally);
            tallies.add(tally);
        }
        return tallies;
    }
}
