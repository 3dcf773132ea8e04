package io.dotkv.storage.api.strict;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import java.util.List;

/**
 * A call of the protocol for strict keys to one replica. {@code docs/internals/decisions/0034-strict-keys.md} has the
 * protocol. A call concerns one <i>group</i>: the strict keys that are stored in one row, and share one version.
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
     * deadline. The replica answers at once if too many calls are waiting already.
     */
    public record Await(long version) implements Step {}

    /**
     * Applies a transaction and proposes the result. A replica that is not the present proposer begins a new ballot.
     * But it rejects the call if it has promised another node a higher ballot than that of the call, so that the caller
     * first learns of that proposer.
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
     * @param deletedVersion the version of the group if it has no keys, else 0. The row of such a group may be removed
     *     later. The replica remembers the version, so that a new group begins above it
     */
    public record Accept(Row row, long deletedVersion) implements Step {}

    /**
     * Prepares a {@link Remove}: asks for the dots of all events of the replica, including the staged ones, so that the
     * removal can cover them. A node from which the partition has moved away refuses the call until it has deleted its
     * replica, and then answers with no dots.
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
