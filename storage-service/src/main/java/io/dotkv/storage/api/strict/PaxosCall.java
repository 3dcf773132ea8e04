package io.dotkv.storage.api.strict;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import java.util.List;

/**
 * A call of the protocol for strict keys to one replica. {@code docs/internals/decisions/0034-strict-keys.md} has the
 * protocol.
 *
 * @param placement the version of the layout that the call was made under
 * @param key the row of the group
 * @param ballot the replica first promises this ballot, and from then on confirms no lower one
 */
public record PaxosCall(long placement, Key key, PartitionBallot ballot, Step step, long deadlineNanos) {
    /** What the replica does after it has promised the ballot. */
    public sealed interface Step {}

    /** Answers the replica's row of the group. With {@link PartitionBallot#NONE} this is a read. */
    public record Prepare() implements Step {}

    /**
     * A read that first waits for a proposal above a version of the group, for about half of the time until its
     * deadline. The replica may also answer at once.
     */
    public record Await(long version) implements Step {}

    /**
     * Applies a transaction and proposes the result. If the replica has no ballot of its own, it begins a new one. But
     * if the replica knows a ballot of another node that the caller does not know, it rejects the call.
     *
     * @param epoch the version of the agreed state that the caller has
     * @param partitionPlacement the version of the partition's placement in that state
     * @param promises what a majority has answered to the prepare of the call's ballot; usually empty
     */
    public record Propose(
            long epoch,
            long partitionPlacement,
            Transaction transaction,
            TransactionId id,
            List<PaxosReply.Promised> promises)
            implements Step {}

    /**
     * Stores a proposal durably, and then confirms it unless the replica has promised a higher ballot.
     *
     * @param row the row with the proposal; empty in a call to the proposer, which already has that row
     * @param deletedVersion the version of the group if it has no keys, else 0
     */
    public record Accept(Row row, long deletedVersion) implements Step {}

    /**
     * Prepares a {@link Remove}: asks for the dots of all events of the replica, including the staged ones, so that the
     * removal can cover them. A former replica answers once it has deleted its data.
     */
    public record Drain() implements Step {}

    /**
     * Removes the row of an empty group.
     *
     * @param version the version of the group that was chosen under the call's ballot
     * @param drained dots that cover every proposal of a lower ballot that any replica can ever get
     */
    public record Remove(long version, DotSet drained) implements Step {}

    /** About how much memory the call holds. */
    public long sizeBytes() {
        return switch (step) {
            case Propose propose ->
                propose.transaction.sizeBytes()
                        + propose.promises.stream()
                                .mapToLong(promise -> promise.row().weightBytes())
                                .sum();
            case Accept accept -> 512 + accept.row.weightBytes();
            case Prepare _, Await _, Drain _, Remove _ -> 512;
        };
    }
}
