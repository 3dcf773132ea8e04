package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import io.dotkv.replication.epoch.Electorates;
import io.dotkv.storage.api.CommandBatch;
import java.util.BitSet;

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

    final BitSet applied = new BitSet();
    BatchQuorum quorum;
    /** An answer counts only if no fence has been doubted since its call was sent. */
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
    }

    /** The holds so far also count under a newer topology. */
    void under(Electorates newest) {
        if (!newest.equals(electorates)) {
            electorates = newest;
            quorum = quorumOf(batch, newest);
        }
    }

    private static BatchQuorum quorumOf(CommandBatch batch, Electorates electorates) {
        return new BatchQuorum(Iterables.transform(batch.header().partitions(), electorates::of));
    }

    int home() {
        return batch.id().origin().node();
    }

    /** Counts a hold. Returns false if the other replicas have to be asked again. */
    boolean held(int member, long fence, int ofRound) {
        boolean isDoubted = phase == Phase.PROPOSED && fences.doubts(fence);
        if (isDoubted) {
            round++;
            holders.clear();
        }
        boolean counts = isDoubted || (ofRound == round && (phase == Phase.PROPOSED || fences.covers(fence)));
        holders.set(member, counts);
        return counts && !isDoubted;
    }
}
