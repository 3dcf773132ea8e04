package io.dotkv.replication.epoch;

import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import java.util.function.Predicate;

/** What the replicas of one partition have answered to a poll. Immutable. */
final class PromiseTally {

    private final Electorate electorate;
    private final List<HomePromise> promises;
    private final HomeEpoch inForce;
    private final HomeEpoch highest;
    private final List<HomeEpoch> counting;
    private final boolean isEstablished;

    /** @param promises one for each member of the electorate */
    PromiseTally(Electorate electorate, List<HomePromise> promises) {
        this.electorate = electorate;
        this.promises = promises;
        HomeEpoch ofMajority = HomeEpoch.NONE;
        HomeEpoch ofAny = HomeEpoch.NONE;
        for (HomePromise promise : promises) {
            ofAny = ofAny.max(promise.promised());
            if (ofMajority.isNone() && electorate.majority().isReachedBy(promisers(promise.promised()))) {
                ofMajority = promise.promised();
            }
        }
        this.inForce = ofMajority;
        this.highest = ofAny;
        this.counting = findCounting();
        this.isEstablished = !inForce.isNone() && electorate.joint().isReachedBy(promisers(inForce));
    }

    private PromiseTally(Electorate electorate, PromiseTally alike) {
        this.electorate = electorate;
        this.promises = alike.promises;
        this.inForce = alike.inForce;
        this.highest = alike.highest;
        this.counting = alike.counting;
        this.isEstablished = alike.isEstablished;
    }

    /** The tally of another partition of the group. That usually has the same answers, which are not counted again. */
    PromiseTally next(Electorate other, List<HomePromise> its) {
        return its.equals(promises) && other.joint().equals(electorate.joint())
                ? new PromiseTally(other, this)
                : new PromiseTally(other, its);
    }

    Electorate electorate() {
        return electorate;
    }

    HomePromise of(int replica) {
        return replica < 0 ? HomePromise.ABSENT : promises.get(replica);
    }

    HomePromise ofHome(HomeEpoch epoch) {
        return of(electorate.homeOf(epoch));
    }

    /** The epoch that a majority has promised last; {@link HomeEpoch#NONE} if there is none. */
    HomeEpoch inForce() {
        return inForce;
    }

    HomeEpoch highest() {
        return highest;
    }

    boolean hasMajority() {
        return electorate.majority().isReachedBy(which(HomePromise::isPresent));
    }

    /** Whether the epoch in force excludes all others, also for the coordinators that know another phase of a move. */
    boolean isEstablished() {
        return isEstablished;
    }

    /** The epochs whose commands still count: a majority has promised or inherited each of them. */
    List<HomeEpoch> counting() {
        return counting;
    }

    private List<HomeEpoch> findCounting() {
        return promises.stream()
                .flatMap(promise -> promise.epochs().stream())
                .distinct()
                .filter(epoch -> electorate
                        .majority()
                        .isReachedBy(which(each -> each.epochs().contains(epoch))))
                .toList();
    }

    /** Whether the home of an epoch has answered that it runs the commands of that epoch. */
    boolean isServed(HomeEpoch epoch) {
        HomePromise home = ofHome(epoch);
        return home.isReady()
                && home.epochs().contains(epoch)
                && home.promised().home() == epoch.home()
                && epoch.isAfter(home.resigned());
    }

    /** Whether the home of an epoch has given it up, and still has the changes of all its commands. */
    boolean isResigned(HomeEpoch epoch) {
        HomePromise home = ofHome(epoch);
        return home.isReady() && home.epochs().contains(epoch) && !epoch.isAfter(home.resigned());
    }

    /** Whether the home of an epoch is alive, but has not answered. A home is never replaced for being slow. */
    boolean isAwaited(HomeEpoch epoch) {
        return ofHome(epoch).standing() == HomePromise.Standing.UNKNOWN;
    }

    /** The replicas whose events a new home needs. One without a promise could still take a delta of the last home. */
    Quorum donors() {
        return new Quorum(electorate.majority().group() & promisers(inForce), electorate.readers() / 2 + 1);
    }

    private long promisers(HomeEpoch epoch) {
        return which(promise -> promise.promised().equals(epoch));
    }

    long which(Predicate<HomePromise> condition) {
        long set = 0;
        for (int replica = 0; replica < promises.size(); replica++) {
            set |= condition.test(promises.get(replica)) ? 1L << replica : 0;
        }
        return set;
    }
}
