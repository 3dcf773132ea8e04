package io.dotkv.redis.database;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.steps.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs each command either in one piece or, if it is a long command, in {@link Steps}. Most commands are first sent in
 * one piece, because only their replica knows how many elements they concern. The replica refuses a long command and
 * changes nothing, and the command then runs in steps.
 *
 * @param atOnce runs commands in order, each in one piece. It may stop after any of them
 * @param inSteps runs one long command in steps, under the latch of its key
 */
record LongCommands(
        Function<List<Command>, CompletionStage<List<Executed>>> atOnce,
        Function<Command, CompletionStage<Reply>> inSteps) {

    /** Runs commands in order, and gives their results. It may stop early, but runs at least the first command. */
    CompletionStage<List<Executed>> run(List<Command> commands) {
        int count = 0;
        while (count < commands.size() && !Steps.areNeededFor(commands.get(count))) {
            count++;
        }
        if (count == 0) {
            return runInSteps(commands.getFirst()).thenApply(List::of);
        }
        return atOnce.apply(count == commands.size() ? commands : commands.subList(0, count))
                .thenCompose(some -> hasRefusal(some) ? runRefused(commands, some) : done(some));
    }

    private static boolean hasRefusal(List<Executed> results) {
        for (int at = 0; at < results.size(); at++) {
            if (Reply.hasCause(results.get(at).reply(), Reply.Cause.TOO_LONG)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Runs again the commands that the replica has refused as too long, and those that were skipped because they follow
     * such a command on the same key. The other results are kept.
     *
     * <p>If the cluster has a home, the commands were sent in order, and none has run after the refused one. Without a
     * home, they may have been sent to several shards side by side. Later commands on other keys may then have run
     * already, and so take effect before the long command.
     */
    private CompletionStage<List<Executed>> runRefused(List<Command> commands, List<Executed> first) {
        List<Executed> all = new ArrayList<>(first.size());
        return Requester.repeat(() -> runIfRefused(commands.get(all.size()), first.get(all.size()))
                        .thenApply(executed -> all.add(executed) && all.size() < first.size()))
                .thenApply(_ -> all);
    }

    private CompletionStage<Executed> runIfRefused(Command command, Executed first) {
        if (first.reply().equals(Allowance.POSTPONED)) {
            return run(List.of(command)).thenApply(List::getFirst);
        }
        return Reply.hasCause(first.reply(), Reply.Cause.TOO_LONG) && Steps.of(command, 0) != null
                ? runInSteps(command)
                : done(first);
    }

    /**
     * Runs a long command. Each step announces its own change, as for keyspace notifications. So the effect in the
     * result only says whether the key may have changed.
     */
    private CompletionStage<Executed> runInSteps(Command command) {
        return inSteps.apply(command).thenApply(reply -> {
            boolean mayHaveChanged = command.verb().writes() && !Reply.hasCause(reply, Reply.Cause.NOT_APPLIED);
            return new Executed(reply, mayHaveChanged ? Executed.Effect.CHANGED : Executed.Effect.NONE, 0);
        });
    }

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
