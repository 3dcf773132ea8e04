package io.dotkv.replication.command;

import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Begins <i>sequences</i>: lists of commands that run one after the other. Any thread. */
@FunctionalInterface
interface SequenceRunner {

    CompletionStage<Result<List<Result<Executed>>>> run(CommandSequence sequence);

    /**
     * Runs several sequences side by side, and gives the results of each sequence.
     *
     * @param split divides a list of commands into one sublist for each partition or node that serves some of them.
     *     Such a sublist is called a <i>share</i> here, and has nothing to do with the share of a counter
     * @param sequenceOf gives the sequence for the share with this number
     */
    default CompletionStage<List<Result<List<Result<Executed>>>>> runShares(
            CommandSplit split, IntFunction<CommandSequence> sequenceOf) {
        CompletionStage<List<Result<List<Result<Executed>>>>> all =
                CompletableFuture.completedFuture(new ArrayList<>(split.shares()));
        for (int share = 0; share < split.shares(); share++) {
            all = all.thenCombine(run(sequenceOf.apply(share)), (earlier, result) -> {
                earlier.add(result);
                return earlier;
            });
        }
        return all;
    }

    /** Runs latch requests that never wait, with one call for each node, and gives the results of all. */
    default CompletionStage<List<Result<Executed>>> runUnordered(RunCommands operation, List<NodeId> nodes) {
        CommandSplit split = new CommandSplit(nodes);
        return runShares(split, number -> {
                    List<KeyRequest> share = split.share(number, operation.requests());
                    return new CommandSequence(operation.with(share, operation.id(), operation.holder()), share.size());
                })
                .thenApply(results -> split.join(results, nodes.size()));
    }
}
