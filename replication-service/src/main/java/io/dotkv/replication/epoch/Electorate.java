package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.HomeEpoch;
import java.util.List;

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
record Electorate(PartitionId partition, long placement, List<Integer> members, Quorum majority, Quorum joint) {

    int readers() {
        return Long.bitCount(majority.group());
    }

    /** The index of an epoch's home; -1 if it is none of the members. */
    int homeOf(HomeEpoch epoch) {
        return members.indexOf(epoch.home());
    }
}
