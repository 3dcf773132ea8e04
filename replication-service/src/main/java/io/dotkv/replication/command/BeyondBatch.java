package io.dotkv.replication.command;

import com.google.common.collect.Iterables;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.Copies;
import io.dotkv.replication.coordinate.PendingSpread;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.coordinate.SpreadRequest;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.StampedWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Sends the writes of a committed batch where its home does not wait for them: to other regions, and at the level
 * {@code ALL} to each replica. While the commands move to another region, they wait for its majority, as puts do.
 *
 * @param owner the admitted request, which watches the deadline
 */
record BeyondBatch(TopologyTargets targets, long deadlineNanos, RunningCoordination<?> owner) {

    /**
     * Gives the least number of replicas that have a write.
     *
     * @param areWhole false for the deltas of a receipt, and of a program that has spilled. Pulls then bring the writes
     *     to other regions
     */
    CompletionStage<Result<Integer>> send(List<PackedWrites.Write> writes, boolean areWhole) {
        int majority =
                targets.majorityOf(targets.partitionOf(writes.getFirst().delta().key()));
        if (!Iterables.any(
                writes,
                write -> targets.needsMoreThanBatch(
                        targets.partitionOf(write.delta().key())))) {
            if (areWhole && targets.topology().hasRegions()) {
                PackedWrites.joining(writes)
                        .all()
                        .forEach(write -> spreadOf(write, _ -> {}).startFar());
            }
            return Result.done(majority);
        } else if (!areWhole) {
            return CompletableFuture.completedFuture(new Result.Unknown<>(new Failure(
                    Failure.Reason.LEVEL_LOST,
                    "The command was applied, but only a majority of its replicas is known to have it.")));
        }
        CompletionStage<Result<Integer>> all = Result.done(Integer.MAX_VALUE);
        for (PackedWrites.Write write : PackedWrites.joining(writes).all()) {
            CompletableFuture<Result<Copies>> ended = new CompletableFuture<>();
            spreadOf(write, ended::complete).startAtAll();
            all = all.thenCombine(
                    ended,
                    (others, one) -> others.flatMap(least ->
                            one.map(copies -> Math.min(least, copies.replicas().size()))));
        }
        return all;
    }

    private PendingSpread spreadOf(PackedWrites.Write write, Consumer<Result<Copies>> onEnd) {
        SpreadRequest request = new SpreadRequest(
                new StampedWrite(write.delta(), 0, false),
                targets.level(),
                write.requestId(),
                deadlineNanos,
                SpreadRequest.OnFailure.RESEND,
                () -> "The command");
        return new PendingSpread(request, targets.topology(), owner, onEnd);
    }
}
