package io.dotkv.storage.commit;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.program.RecordSlots;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A batch that a storage holds. Its fields change under the lock of {@link HeldBatches}. */
final class HeldBatch {
    static final long UNWRITTEN = Long.MAX_VALUE;

    final RecordSlots slots;
    final int slot;

    /** Its share of the room for batches. An own batch has none, because its programs have their own limit. */
    final long bytes;

    /** What an own batch counts against the limit of programs, once it is applied. */
    long ownBytes;

    final long takenNanos;
    /** Null unless this process has sealed the batch. */
    final @Nullable TentativeBatch own;
    /**
     * Completes with true when readers see the writes, or the batch is void. An outdated batch is not enough: it may
     * have become stable at replicas that the readers have read before.
     */
    final CompletableFuture<Boolean> visible = new CompletableFuture<>();
    /** Completes when the batch is stable or void. */
    volatile CompletableFuture<Boolean> gone = new CompletableFuture<>();

    volatile CommandBatch batch;

    /** Null unless the rows of the own batch were taken back. It is set only while the batch is tentative. */
    volatile @Nullable Withdrawal withdrawal;
    /** Completes when the present attempt to apply the batch has ended; null if there is none. */
    @Nullable
    CompletableFuture<Boolean> applying;
    /** Counts the batches of the storage in the order in which their rows were written. */
    long writeNumber = UNWRITTEN;

    /** Whether the only attempt to apply an own batch has failed. Pulls then bring its rows. */
    boolean hasFailed;

    volatile boolean isRemoved;
    boolean isLoaded;
    boolean isStored;
    boolean isStable;
    long sinceNanos;

    HeldBatch(CommandBatch batch, RecordSlots slots, int slot, @Nullable TentativeBatch own, long nowNanos) {
        this.slots = slots;
        this.takenNanos = nowNanos;
        this.batch = batch;
        this.bytes = own == null ? batch.weightBytes() : 0;
        this.slot = slot;
        this.own = own;
        this.sinceNanos = nowNanos;
    }

    boolean isTentative() {
        return own != null && applying == null;
    }

    /** Whether the batch is stable or void, and only holds readers back until the storage has caught up. */
    boolean isOutdated() {
        return gone.isDone() && applying == null;
    }

    /** Whether a client may have got a reply of the batch, while readers here do not see its writes. */
    boolean isHidden() {
        return !visible.isDone() && !isTentative();
    }

    /** Whether the batch waits for this storage, and not for its home. */
    boolean isInWork() {
        return (own == null && !isLoaded && !isStored) || (applying != null && !applying.isDone());
    }

    /** Whether its rows are written in many steps. */
    boolean isAppliedBySegments() {
        return own == null && batch.header().hasSegments();
    }

    boolean uses(PartitionId partition) {
        return batch.header().terms().containsKey(partition);
    }
}
