package io.dotkv.replication.command;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.ConfirmRequest;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link CommitCommands} of writes that are not atomic. All shards that have staged changes are asked at
 * the same time to confirm that the changes are durable. If a replica has failed meanwhile, its commands are retried
 * under their ids, like commands whose answer was lost. A command is not retried if it has no request id, or must not
 * run again at another replica, as a pop must not. The outcome of the commit is then unknown.
 */
record StagedCommit(CommitCommands commit, SequenceRunner runner) {

    /**
     * The result is the lowest number of replicas that have confirmed any one of the writes.
     *
     * @param shards for each write, a value that identifies the shard at which the write is staged
     */
    CompletionStage<Result<Integer>> start(List<StagedWrites.Write> writes, List<?> shards) {
        CommandSplit split = new CommandSplit(shards);
        return runner.runShares(split, number -> confirming(split.share(number, writes)))
                .thenCompose(results -> retryLost(writes, split.join(results, writes.size())));
    }

    private CommandSequence confirming(List<StagedWrites.Write> share) {
        List<KeyRequest> commands = new ArrayList<>(share.size());
        share.forEach(write -> commands.add(
                new ConfirmRequest(write.delta().key(), write.delta().events().getFirst())));
        return new CommandSequence(operation(commands, share.getFirst().id(), commit.staged()), share.size(), share);
    }

    /** @param staged null for a retry, which may go to any replica */
    private RunCommands operation(List<KeyRequest> commands, CommandId id, @Nullable StagedWrites staged) {
        return new RunCommands(
                commands,
                commit.level(),
                id,
                commit.holder(),
                commit.instantMillis(),
                staged,
                staged == null,
                false,
                commit.deadlineNanos(),
                commit.epochs());
    }

    private CompletionStage<Result<Integer>> retryLost(
            List<StagedWrites.Write> writes, List<Result<Executed>> confirmed) {
        CompletionStage<Result<Integer>> all = Result.done(Integer.MAX_VALUE);
        for (int index = 0; index < writes.size(); index++) {
            StagedWrites.Write write = writes.get(index);
            Result<Executed> result = confirmed.get(index);
            all = result instanceof Result.NotApplied<Executed>(Failure failure)
                            && failure.reason() == Failure.Reason.TOO_FEW_REPLICAS
                            && commit.staged().mayRepeat(write.command())
                            && !write.execution().requestId().isEmpty()
                    ? all.thenCompose(soFar -> retry(write).thenApply(again -> both(soFar, write, again)))
                    : all.thenApply(soFar -> both(soFar, write, result));
        }
        return all;
    }

    private CompletionStage<Result<Executed>> retry(StagedWrites.Write write) {
        return runner.run(new CommandSequence(operation(List.of(write.command()), write.id(), null), 1))
                .thenApply(result -> result.flatMap(List::getFirst));
    }

    /**
     * Adds the result of one write to the result so far. The program has acted on the first reply of the write, so a
     * retry counts only if it gives the same reply.
     */
    private static Result<Integer> both(Result<Integer> soFar, StagedWrites.Write write, Result<Executed> result) {
        if (result instanceof Result.Done<Executed>(Executed done)
                && done.copies() > 0
                && done.reply().equals(write.execution().reply())) {
            return soFar.map(copies -> Math.min(copies, done.copies()));
        }
        return soFar.flatMap(
                _ -> new Result.Unknown<>(
                        result instanceof Result.Unknown<Executed>(Failure failure)
                                ? failure
                                : new Failure(
                                        Failure.Reason.LEVEL_LOST,
                                        CommandCoordination.subjectOf(write.command()) + " has run at node "
                                                + write.origin()
                                                + ", which has not confirmed that it is durable. The script or transaction may be applied in part.")));
    }
}
