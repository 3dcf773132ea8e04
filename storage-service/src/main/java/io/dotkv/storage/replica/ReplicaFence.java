package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.strict.BallotPromise;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.replica.pull.CatchUp;

/**
 * The boot of a replica's process, and the {@linkplain Confirmation#fence fence} that follows from it and from the
 * pulls of replicas that catch up. Any thread.
 */
public final class ReplicaFence {
    private final String name;
    private final BallotPromise promise;

    /** An earlier process may have promised a higher fence. */
    private final FenceDoubt ownDoubt = new FenceDoubt();

    /** Another replica has caught up from this one without a fence. */
    private final FenceDoubt donorDoubt = new FenceDoubt();

    /** The version of the agreed state in which the boot was recorded; negative until then. */
    private volatile long bootEpoch;

    private volatile boolean hasUnrecordedBoot;

    /** @param name that of the replica in this life */
    ReplicaFence(String name, BallotPromise promise) {
        this.name = name;
        this.promise = promise;
    }

    /** See {@link Replica#bootedIn}. */
    void bootedIn(long epoch) {
        promise.raise(PartitionBallot.floor(epoch));
        bootEpoch = epoch;
    }

    /** The process has a boot that the register has not recorded yet. */
    public void bootedUnrecorded(Actor own) {
        ownDoubt.begin(own.node(), name);
        hasUnrecordedBoot = true;
        bootEpoch = -1;
    }

    /** Whether the register has the boot of this process, which is the floor of its promises. */
    public boolean isBootRecorded() {
        return bootEpoch >= 0;
    }

    /** Before the boot a replica cannot fence its donors. Answers to another name do not count for the vote. */
    PartitionClock clockOf(Replica replica) {
        long epoch = bootEpoch;
        String mark = epoch >= 0 ? "" : hasUnrecordedBoot ? CatchUp.UNRECORDED : "?";
        return replica.reading().partitionClock(replica.partition(), name + mark, Math.max(0, epoch));
    }

    /**
     * Raises the fence before a snapshot is taken for a replica that may have confirmed a write or a proposal, and lost
     * it. That is then in the snapshot, or its confirmation from here has the new fence.
     */
    public void raiseFor(int node, PartitionClock asker) {
        promise.raise(PartitionBallot.floor(asker.fence()));
        if (!asker.votesLocally() && asker.replica().endsWith(CatchUp.UNRECORDED)) {
            donorDoubt.begin(node, asker.replica());
        }
    }

    /** See {@link Replica#fence}. */
    long present() {
        boolean isForgotten = bootEpoch < 0 && (!hasUnrecordedBoot || ownDoubt.isOpen());
        return isForgotten || donorDoubt.isOpen()
                ? Confirmation.UNKNOWN_FENCE
                : promise.ballot().epoch();
    }

    /** Called about once a second. */
    void tick(long nowNanos) {
        ownDoubt.tick(nowNanos);
        donorDoubt.tick(nowNanos);
    }
}
