package io.dotkv.replication.backup;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.kernel.DotSet;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a partition whose clocks count for a backup. A replica that knows a newer layout than the asking node
 * does not count.
 *
 * @param readers all that could count
 */
record Voters(List<ReplicaClient> readers, List<Voter> all) {

    record Voter(ReplicaClient replica, DotSet clock) {}

    /** @param answers what some replicas have told of the partition */
    static Voters among(
            List<ReplicaClient> readers,
            Function<ReplicaClient, @Nullable PartitionClock> answers,
            boolean isLocal,
            long placement) {
        List<Voter> all = new ArrayList<>();
        for (ReplicaClient reader : readers) {
            PartitionClock clock = answers.apply(reader);
            if (clock != null && (isLocal ? clock.votesLocally() : clock.voting()) && clock.placement() <= placement) {
                all.add(new Voter(reader, clock.clock()));
            }
        }
        return new Voters(readers, all);
    }

    /** Whether they are a majority in each region of the readers. */
    boolean areEnough() {
        Multiset<String> byRegion = TreeMultiset.create();
        readers.forEach(replica -> byRegion.add(replica.region()));
        return byRegion.entrySet().stream()
                .allMatch(region -> all.stream()
                                .filter(voter -> voter.replica.region().equals(region.getElement()))
                                .count()
                        >= Consistency.QUORUM.required(region.getCount()));
    }

    /** If they {@link #areEnough}, this has each write that was acknowledged at a quorum. */
    DotSet union() {
        return all.stream().map(Voter::clock).reduce(DotSet.EMPTY, DotSet::union);
    }

    String whyTooFew() {
        return "only " + all.size() + " of its " + readers.size() + " replicas answer and vote";
    }
}
