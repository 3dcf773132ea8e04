package io.dotkv.replication.command;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs the commands of a pipeline at several homes side by side, so that other clients still see them take effect in
 * order. The pipeline first latches their keys. Then each home runs its part of the commands and releases their keys.
 * For example, {@code SET b} may run before the earlier {@code SET a}. But a client that sees the new {@code b} and
 * then reads {@code a} waits for the latch on {@code a}, so it sees the new {@code a} too.
 *
 * <p>Outside of a program, the pipeline never waits for a latch while it holds another, so it takes part in no
 * deadlock. It runs only the commands that come before the first key whose latch was not free.
 */
final class SplitPipeline {

    /** If acquiring the latches has taken longer than this, they could expire before the commands arrive. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS) / 2;

    private final RunCommands operation;
    private final List<CommandPath.Place> homes;
    private final SequenceRunner runner;
    private final Clock clock;
    private final long holder;

    /**
     * @param homes the home of each command that takes part. These are the pipeline's first commands, and later
     *     commands are not begun
     */
    SplitPipeline(RunCommands operation, List<CommandPath.Place> homes, SequenceRunner runner, Clock clock) {
        // A command cannot be sent again once a later write may have run at another home.
        this.operation =
                operation.requests().stream().anyMatch(KeyRequest::writes) ? operation.withAnyReplies() : operation;
        this.homes = homes;
        this.runner = runner;
        this.clock = clock;
        this.holder = ownsLatches() ? operation.id().high() | 1 : operation.holder();
    }

    /** Whether the pipeline releases the latches itself. Inside a program, the latches stay until the program ends. */
    private boolean ownsLatches() {
        return operation.holder() == 0;
    }

    CompletionStage<Result<List<Result<Executed>>>> start() {
        if (operation.staged() != null) {
            // The commands latch their keys themselves, and nobody sees their changes before the commit.
            return run(operation.requests().subList(0, homes.size()));
        }
        long beganNanos = clock.monotonicNanos();
        return onLatches(Action.TRY_ACQUIRE, _ -> true).thenCompose(held -> {
            int count = 0;
            while (count < held.size()
                    && held.get(count) instanceof Result.Done<Executed>(Executed each)
                    && each.reply() instanceof Reply.Int) {
                count++;
            }
            if (count > 0 && clock.monotonicNanos() - beganNanos < FRESH_NANOS) {
                return run(operation.requests().subList(0, count));
            }
            release(_ -> true);
            return runner.run(new CommandSequence(
                    operation.with(operation.requests().subList(0, 1), operation.id(), operation.holder()), 1));
        });
    }

    private CompletionStage<Result<List<Result<Executed>>>> run(List<? extends KeyRequest> latched) {
        if (latched.size() < homes.size()) {
            Set<Key> needed = latched.stream().map(KeyRequest::key).collect(Collectors.toSet());
            release(key -> !needed.contains(key));
        }
        CommandSplit split = new CommandSplit(homes.subList(0, latched.size()));
        int required = CommandSplit.required(latched);
        return runner.runShares(split, number -> {
                    List<KeyRequest> share = split.share(number, latched);
                    for (int at = 0, end = ownsLatches() ? share.size() : 0; at < end; at++) {
                        share.add(new LatchRequest(Action.RELEASE, share.get(at).key()));
                    }
                    CommandId firstId = operation.id().plus(number * 2 * latched.size());
                    return new CommandSequence(
                            operation.with(share, firstId, holder), split.countAmongFirst(number, required));
                })
                .thenApply(results -> {
                    if (countDone(results) < 2 * latched.size()) {
                        release(_ -> true);
                    }
                    return new Result.Done<>(split.join(results, required));
                });
    }

    private static int countDone(List<Result<List<Result<Executed>>>> ofShares) {
        int count = 0;
        for (Result<List<Result<Executed>>> share : ofShares) {
            if (share instanceof Result.Done<List<Result<Executed>>>(List<Result<Executed>> results)
                    && results.getLast() instanceof Result.Done) {
                count += results.size();
            }
        }
        return count;
    }

    /** Releases latches without waiting for the answer. If a release is lost, the latch ends with its lease. */
    private void release(Predicate<Key> isMeant) {
        if (ownsLatches()) {
            var _ = onLatches(Action.RELEASE, isMeant);
        }
    }

    private CompletionStage<List<Result<Executed>>> onLatches(Action action, Predicate<Key> isMeant) {
        List<KeyRequest> commands = new ArrayList<>(homes.size());
        List<NodeId> nodes = new ArrayList<>(homes.size());
        for (int index = 0; index < homes.size(); index++) {
            Key key = operation.requests().get(index).key();
            if (isMeant.test(key)) {
                commands.add(new LatchRequest(action, key));
                nodes.add(homes.get(index).home());
            }
        }
        return runner.runUnordered(operation.with(commands, operation.id(), holder), nodes);
    }
}
