package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.storage.api.CommandBatch;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The way of one batch from its seal until it is stable. The sets have the numbers of members. One thread at a time.
 */
final class BatchFlight {
    final CommandBatch batch;
    final long beganNanos;
    final FenceWatch fences;
    /** Those that have not answered whether they hold the batch. */
    final BitSet asked = new BitSet();
    /** Those whose hold counts. */
    final BitSet holders = new BitSet();
    /** Those that may hold the batch, and so are told of its end. */
    final BitSet reached = new BitSet();

    /** Those that have no room for the batch. */
    final BitSet full = new BitSet();

    /**
     * Those that have refused the batch for now, because their memory is full, or because they or the home have yet to
     * hear of a step of a move.
     */
    final BitSet postponing = new BitSet();

    final BitSet applied = new BitSet();

    /** By member, the partitions in which it had no vote when it took the batch. */
    private final Map<Integer, Set<PartitionId>> catchingUp = new TreeMap<>();

    BatchQuorum quorum;
    /** An answer counts only if no fence has been doubted, and no placement has changed, since its call was sent. */
    int round;

    long sentNanos;
    Phase phase = Phase.PROPOSED;
    private Electorates electorates;

    enum Phase {
        PROPOSED,
        COMMITTED,
        STABLE,
        /** A recovery has to end the batch. */
        GIVEN_UP
    }

    BatchFlight(CommandBatch batch, Electorates electorates, long nowNanos) {
        this.batch = batch;
        this.electorates = electorates;
        this.beganNanos = nowNanos;
        this.fences = new FenceWatch(electorates.topology().agreement().state().version());
        this.quorum = quorumOf(batch, electorates);
        this.round = isPlacedAfter(batch.placement(), electorates) ? 1 : 0;
    }

    /**
     * The holds so far do not count under a newer placement. Their replicas may have made the batch void since, without
     * the knowledge of a replica that has joined.
     */
    void under(Electorates newest) {
        if (!newest.equals(electorates)) {
            if (isPlacedAfter(electorates.topology().placement(), newest)) {
                round++;
                holders.clear();
            }
            electorates = newest;
            quorum = quorumOf(batch, newest);
        }
    }

    private boolean isPlacedAfter(long placement, Electorates under) {
        return Iterables.any(batch.header().partitions(), each -> under.of(each).placement() > placement);
    }

    private static BatchQuorum quorumOf(CommandBatch batch, Electorates electorates) {
        return new BatchQuorum(Iterables.transform(batch.header().partitions(), electorates::of));
    }

    int home() {
        return batch.id().origin().node();
    }

    void noteCatchingUp(int member, Set<PartitionId> partitions) {
        if (partitions.isEmpty()) {
            catchingUp.remove(member);
        } else {
            catchingUp.put(member, partitions);
        }
    }

    /** Whether the holds of these members commit the batch. One that has lost its disk may have lost a promise. */
    boolean isCommittedBy(IntPredicate holds) {
        return quorum.isReachedBy(holds)
                && (catchingUp.isEmpty()
                        || Iterables.all(
                                batch.header().partitions(),
                                partition -> electorates
                                        .of(partition)
                                        .knowAll(
                                                holds,
                                                member -> !catchingUp
                                                        .getOrDefault(member, Set.of())
                                                        .contains(partition))));
    }

    /** Counts a hold. Returns false if the other replicas have to be asked again. */
    boolean held(int member, long fence, int ofRound) {
        boolean counts = ofRound == round && (phase == Phase.PROPOSED || fences.covers(fence));
        boolean isDoubted = phase == Phase.PROPOSED && fences.doubts(fence);
        if (isDoubted) {
            round++;
            holders.clear();
        }
        holders.set(member, counts);
        return counts && !isDoubted;
    }
}
