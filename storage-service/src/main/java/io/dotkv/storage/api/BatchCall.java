package io.dotkv.storage.api;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A call that commits or recovers {@linkplain CommandBatch batches}. A call of a term that has ended is refused with
 * {@link Refusal.Cause#EPOCH_ENDED}. Each {@code fence} is that of a {@link Confirmation}. Only {@link CommitProgram}
 * and {@link FindReceipt} need their deadline at the storage.
 *
 * @param <R> what the storage answers
 */
public sealed interface BatchCall<R> extends StorageCall.Timed<R> {

    /**
     * Waits until the storage has work for its own node.
     *
     * @param isRemote whether the node is another process. The answer then comes within a second, and the storage
     *     gives up its homes if no further call follows
     */
    record Take(boolean isRemote, long deadlineNanos) implements BatchCall<Work> {}

    /**
     * @param sealed the batches to send
     * @param stored the batches of this or earlier answers that the storage now holds durably
     * @param toOpen the partitions whose home the storage is in these epochs, and that need a recovery
     */
    record Work(
            List<CommandBatch> sealed, List<BatchId> stored, long fence, SortedMap<PartitionId, HomeEpoch> toOpen) {}

    /**
     * Has a replica hold a batch, and tells it of earlier ones. The replica takes these news even if it refuses the
     * batch.
     *
     * @param committed the batches to apply
     * @param stable the batches to apply and forget
     * @param syncs for a call without a batch, whether the answer waits until the committed ones are applied durably
     */
    record Replicate(
            long placement,
            @Nullable CommandBatch batch,
            List<BatchId> committed,
            List<BatchId> stable,
            boolean syncs,
            long deadlineNanos)
            implements BatchCall<Ack> {}

    /**
     * @param applied those of the committed batches that are applied durably
     * @param catchingUp the partitions of the batch in which the replica had no vote, and so may lack a promise
     */
    record Ack(long fence, List<BatchId> applied, Set<PartitionId> catchingUp) {
        public Ack(long fence, List<BatchId> applied) {
            this(fence, applied, ImmutableSortedSet.of());
        }
    }

    /**
     * Begins a recovery: the storage promises a term for all these partitions, or for none.
     *
     * @param epochs for a recovery by a home, the epochs that the replicas must have promised last
     */
    record Prepare(
            long placement,
            Term term,
            SortedSet<PartitionId> partitions,
            SortedMap<PartitionId, HomeEpoch> epochs,
            long deadlineNanos)
            implements BatchCall<Prepared> {}

    /**
     * @param highest the highest term that was promised before. The call has failed unless its term is after that
     * @param accepted the {@linkplain TermState#accepted accepted} term of each partition
     * @param voting the partitions in which the storage has a replica that has lost nothing
     * @param held the batches that use any of the partitions
     */
    record Prepared(
            long fence,
            Term highest,
            SortedMap<PartitionId, Term> accepted,
            SortedSet<PartitionId> voting,
            List<HeldHeader> held) {}

    /**
     * @param isTentative whether this process has sealed the batch, and has to keep or undo its rows
     * @param isOutdated whether a later term has shown that the batch is stable or void, and it is not applied. Only
     *     {@link ListHeld} names such a batch
     * @param ageNanos the time since the batch was taken, or since a recovery has asked for it
     */
    record HeldHeader(BatchHeader header, boolean isTentative, boolean isOutdated, long ageNanos) {}

    /** Asks for a batch that the storage holds. */
    record Fetch(BatchId id, long deadlineNanos) implements BatchCall<Optional<CommandBatch>> {}

    /** Has a replica hold a batch that the recovery of the batch's term keeps. The answer is always true. */
    record Restore(long placement, CommandBatch batch, long deadlineNanos) implements BatchCall<Boolean> {}

    /**
     * Stores the result of a recovery: of all batches of earlier terms in these partitions, only the kept ones are
     * still held. The storage refuses the call if it lacks one of them.
     *
     * @param probes the first writes of the tentative batches that are not kept
     * @param wantsReceipts whether the answer has the receipts of the storage
     */
    record Accept(
            long placement,
            Term term,
            SortedSet<PartitionId> partitions,
            List<BatchId> kept,
            List<KeyDot> probes,
            boolean wantsReceipts,
            long deadlineNanos)
            implements BatchCall<Accepted> {}

    /**
     * @param known those of the probes that the storage has applied, and has not made itself
     * @param receipts those of the committed batches
     * @param since the storage has forgotten no receipt of a {@linkplain CallTicket#version ticket of this version} or
     *     a later one; {@link Long#MAX_VALUE} if there is no such version
     */
    record Accepted(long fence, List<KeyDot> known, List<CallReceipt> receipts, long since) {}

    /** Has the storage undo tentative batches that a recovery has found void. The answer is always true. */
    record Undo(List<BatchId> ids, long deadlineNanos) implements BatchCall<Boolean> {}

    /**
     * Ends batches that are stable or void, without telling which. The answer is always true.
     *
     * @param outdated those that a recovery has decided, or whose partition has left the region. They are outdated
     *     from now on
     * @param caughtUp outdated ones to forget, because the storage has since got all events of a majority
     */
    record Drop(List<BatchId> outdated, List<BatchId> caughtUp, long deadlineNanos) implements BatchCall<Boolean> {}

    /**
     * Lets a home run commands, because it has applied all batches that were committed before its term. The answer is
     * always true.
     *
     * @param since as in {@link Accepted}, for a majority
     */
    record Open(
            Term term,
            SortedMap<PartitionId, HomeEpoch> epochs,
            List<CallReceipt> receipts,
            long since,
            long deadlineNanos)
            implements BatchCall<Boolean> {}

    /**
     * Tells a home that too many replicas of a partition are full to commit a batch. For a while, it then refuses the
     * commands that add data, so that deletes get batches of their own. The answer is always true.
     */
    record NoteFull(PartitionId partition, long deadlineNanos) implements BatchCall<Boolean> {}

    /**
     * Asks for the batches that the storage holds. Its node does so several times a second, and the storage then
     * withdraws the rows of those that have kept gets or puts waiting.
     */
    record ListHeld(long deadlineNanos) implements BatchCall<List<HeldHeader>> {}

    /**
     * Seals the writes of a program as a batch. The answer is true when the batch is committed, and false if the
     * writes are undone.
     *
     * @param writes how many writes the coordinator has seen
     * @param epochs those in which the program has used partitions of this home
     * @param receipts those that the batch is to carry. The writes are undone if one of their calls was cancelled
     */
    record CommitProgram(
            long placement,
            long holder,
            ProgramId program,
            int writes,
            SortedMap<PartitionId, HomeEpoch> epochs,
            List<CallReceipt> receipts,
            long deadlineNanos)
            implements BatchCall<Boolean> {}

    /**
     * Moves the writes that a program has made so far to the disk, as its next segment. They stay undoable.
     *
     * @param writes as in {@link CommitProgram}, which counts the writes of all segments too
     * @param isBatched whether the program will end with a {@link CommitProgram}, so that other replicas need its
     *     writes
     */
    record SpillProgram(long holder, ProgramId program, int writes, boolean isBatched, long deadlineNanos)
            implements BatchCall<Spilled> {}

    /**
     * @param segments how many the program has now; 0 if the storage lacks the room, or has undone the program
     * @param batch the one that will name them; null if no other replica needs them
     */
    record Spilled(int segments, @Nullable BatchId batch) {
        public static final Spilled NOTHING = new Spilled(0, null);
    }

    /** Asks for some segments of a batch, from this number on. The answer is empty if the storage lacks the first. */
    record FetchSegments(BatchId id, int first, long deadlineNanos) implements BatchCall<List<Bytes>> {}

    /**
     * Brings a replica segments of a batch, which it takes if they follow those that it has. The answer is how many it
     * has then.
     *
     * @param isKept whether a recovery keeps the batch, so that the replica takes them even if their rows may not fit
     */
    record StoreSegments(BatchId id, int first, List<Bytes> segments, boolean isKept, long deadlineNanos)
            implements BatchCall<Integer> {}

    /** Asks the home of a partition for the receipt of a call. If there is none, the home cancels the call. */
    record FindReceipt(long placement, PartitionId partition, HomeEpoch epoch, CallTicket ticket, long deadlineNanos)
            implements BatchCall<CallReceipt> {}
}
