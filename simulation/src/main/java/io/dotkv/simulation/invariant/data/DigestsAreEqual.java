package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.storage.api.Digests;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Disks of a simulation lose and forget, but never damage what they keep. So when a cluster has come to rest, the
 * digests of all replicas of a partition are equal, and no scrub has ever found a difference that writes do not
 * explain.
 */
public final class DigestsAreEqual implements Invariant {
    @Override
    public String sentence() {
        return "A scrub finds no damage on undamaged disks.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        rest.scrubs().forEach((node, care) -> {
            if (care.differences() + care.damagedRows() + care.rowsMended() > 0) {
                verdict.violated("the scrubs of " + node + " have found damage: " + care);
            }
        });
        compare(rest, verdict);
    }

    private static void compare(FinalState rest, Verdict verdict) {
        Map<PartitionId, FinalState.ReplicaDigests> first = new TreeMap<>();
        for (FinalState.ReplicaDigests replica : rest.digests()) {
            FinalState.ReplicaDigests other = first.putIfAbsent(replica.partition(), replica);
            if (replica.ranges().stream().anyMatch(range -> range.damaged() > 0)) {
                verdict.violated("the digest of partition " + replica.partition() + " at " + replica.node()
                        + " is not of all of its rows: " + replica.ranges());
            }
            if (other != null && differ(replica.ranges(), other.ranges())) {
                verdict.violated("the digests of partition " + replica.partition() + " differ: " + replica.ranges()
                        + " at " + replica.node() + ", " + other.ranges() + " at " + other.node());
            }
        }
    }

    /** Only ranges with the same bounds can be compared. A row that is in no hash can shift the bounds. */
    private static boolean differ(List<Digests.Range> one, List<Digests.Range> other) {
        return IntStream.range(0, Math.min(one.size(), other.size()))
                .takeWhile(at -> one.get(at).end().equals(other.get(at).end()))
                .anyMatch(at -> differ(one.get(at), other.get(at)));
    }

    /** Whether they differ. A row that still has a residual context is in neither of a scrub's sums. */
    private static boolean differ(Digests.Range one, Digests.Range other) {
        return one.isWhole() && other.isWhole() && !one.hash().equals(other.hash());
    }
}
