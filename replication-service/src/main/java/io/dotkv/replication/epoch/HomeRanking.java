package io.dotkv.replication.epoch;

/**
 * Says which replica should be the home: the first in the order of preference among those with the least handicap. Each
 * number is the set of the replicas with one handicap, from the worst to the mildest.
 *
 * @param stopping their processes are about to stop
 * @param partial they cannot be the home of all partitions of the group
 * @param behind they lack so many events that commands would wait long
 * @param avoided some coordinator has lately not reached them, or has found them behind
 * @param keepsHome whether the order of preference alone replaces no home
 */
record HomeRanking(long stopping, long partial, long behind, long avoided, boolean keepsHome) {

    /**
     * The index of the best replica; -1 if none is ready.
     *
     * @param present the index of the home that serves, or -1. It stays if all others have at least its handicap
     */
    int best(PromiseTally tally, int present) {
        int readers = tally.electorate().readers();
        int best = -1;
        for (int replica = 0; replica < readers; replica++) {
            if (tally.of(replica).isReady() && (best < 0 || handicap(replica) < handicap(best))) {
                best = replica;
            }
        }
        boolean stays = best < 0
                || (present >= 0
                        && present < readers
                        && (keepsHome || handicap(best) > 0)
                        && (handicap(best) == handicap(present) || (stopping >>> best & 1) != 0));
        return stays ? present : best;
    }

    private long handicap(int replica) {
        return (stopping >>> replica & 1) << 3
                | (partial >>> replica & 1) << 2
                | (behind >>> replica & 1) << 1
                | (avoided >>> replica & 1);
    }
}
