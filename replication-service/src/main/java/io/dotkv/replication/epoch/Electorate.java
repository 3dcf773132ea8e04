package io.dotkv.replication.epoch;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The replicas that choose the home of one partition in one region. A replica is named by its index in {@code members},
 * and a set of replicas has a bit for each index.
 *
 * @param placement the version of the partition's placement
 * @param members the numbers of the nodes. Those that answer reads come first, in the order in which they are preferred
 *     as the home
 * @param majority a majority of the replicas that answer reads
 * @param joint while the partition moves, a majority of the present replicas and also of the next ones
 */
public record Electorate(PartitionId partition, long placement, List<Integer> members, Quorum majority, Quorum joint) {

    /** @param readers how many of the members answer reads */
    static Electorate of(PartitionId partition, Placement placement, List<Integer> members, int readers) {
        Quorum majority = new Quorum((1L << readers) - 1, readers / 2 + 1);
        long others = 0;
        for (int member : placement.isReadAtNext() ? placement.current() : placement.next()) {
            others |= placement.isMoving() && members.contains(member) ? 1L << members.indexOf(member) : 0;
        }
        Quorum joint = others == 0 ? majority : new Quorum(others, Long.bitCount(others) / 2 + 1, majority);
        return new Electorate(partition, placement.version(), members, majority, joint);
    }

    int readers() {
        return Long.bitCount(majority.group());
    }

    /** The set of the replicas for whose index the condition holds. */
    long indexes(IntPredicate condition) {
        long set = 0;
        for (int replica = 0; replica < members.size(); replica++) {
            set |= condition.test(replica) ? 1L << replica : 0;
        }
        return set;
    }

    /** The index of an epoch's home; -1 if it is none of the members. */
    int homeOf(HomeEpoch epoch) {
        return members.indexOf(epoch.home());
    }

    /** The set of the replicas whose members pass a test. */
    public long which(IntPredicate test) {
        long set = 0;
        for (int replica = 0; replica < members.size(); replica++) {
            set |= test.test(members.get(replica)) ? 1L << replica : 0;
        }
        return set;
    }

    /**
     * Whether these members know all that a majority has stored. A replica without a vote may have lost something. But
     * if all replicas have answered, there is nothing more to learn.
     */
    public boolean knowAll(IntPredicate hasAnswered, IntPredicate votes) {
        return (majority.group() & ~which(hasAnswered)) == 0 || meetsEachMajority(hasAnswered.and(votes));
    }

    /** Whether the members that pass a test have a replica in common with each majority. */
    public boolean meetsEachMajority(IntPredicate test) {
        return !majority.isReachedBy(~which(test));
    }
}
