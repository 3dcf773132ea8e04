package io.dotkv.replication.command;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs.Use;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.KeyDot;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A call that a replica has answered, with all on which its replies rely.
 *
 * @param uses the epochs that have to count
 * @param seen whether a majority has the earlier writes that the commands have seen
 */
record AnsweredCall(
        CommandEffect.Execute call, TopologyTargets targets, List<Use> uses, CompletionStage<Boolean> seen) {

    private static final Result<Integer> AFTER_UNCONFIRMED = new Result.Unknown<>(new Failure(
            Failure.Reason.LEVEL_LOST,
            "The command has an unknown outcome (" + SeenWrites.TROUBLE
                    + "). It may have been applied, or may still be."));

    /** The epoch in which a key was changed, by this call or by the one that this call repeats. */
    HomeEpoch epochOf(Key key) {
        if (!call.mode().epoch().isNone()) {
            return call.mode().epoch();
        }
        PartitionId partition = targets.partitionOf(key);
        for (Use use : uses) {
            if (use.partition().equals(partition)) {
                return use.epoch();
            }
        }
        return HomeEpoch.NONE;
    }

    /**
     * Takes the end of a spread of some changes, and passes it on once it is known whether the replies may be given.
     */
    void spread(
            List<CommandEffect.Spread> changes,
            Result<Integer> copies,
            long deadlineNanos,
            Consumer<Result<Integer>> taker) {
        if (uses.isEmpty() || !(copies instanceof Result.Done)) {
            taker.accept(copies);
            return;
        }

        targets.topology()
                .replica(call.node())
                .confirmed(
                        targets.topology().placement(),
                        Lists.transform(
                                changes,
                                change -> KeyDot.of(Objects.requireNonNull(
                                        change.execution().delta()))),
                        deadlineNanos);
        var _ = seen.thenAccept(isAtMajority -> targets.homes()
                .confirmWrite(
                        isAtMajority ? copies : AFTER_UNCONFIRMED, uses, deadlineNanos, () -> "The command", taker));
    }
}
