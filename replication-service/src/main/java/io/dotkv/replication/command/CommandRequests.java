package io.dotkv.replication.command;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Latching;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Begins the operations on commands, and chooses which of their commands run side by side. Any thread. */
public final class CommandRequests {

    /**
     * The key of the latch that {@link Verbs#HOLD_COMMON} takes. A client's key of this name would only share the
     * latch.
     */
    private static final Key COMMON = Key.of("\0common latch");


    private final RequestPorts port;
    private final LagCheck lag;
    private final StrayLatches strays = new StrayLatches();
    private final SequenceRunner runner;

    public CommandRequests(RequestPorts port, LagCheck.OwnLag ownLag) {
        this(port, new LagCheck(port, ownLag));
    }

    private CommandRequests(RequestPorts port, LagCheck lag) {
        this.port = port;
        this.lag = lag;
        this.runner = sequence -> PendingCommands.start(sequence, port, lag, strays);
    }

    public CompletionStage<Result<List<Result<Executed>>>> run(RunCommands asked) {
        Topology topology = port.topology().get();
        List<Command> commands = new ArrayList<>(asked.commands().size());
        for (Command command : asked.commands()) {
            if (!ElementRows.mayOwn(command.key())) {
                break;
            }
            commands.add(command.isLatchOperation() ? onItsLatch(command) : command);
        }
        if (commands.isEmpty()) {
            return Result.refused(new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "The command was not done: its key must have at most " + ElementRows.MAX_OWNER_BYTES
                            + " bytes, and must not begin with the reserved bytes " + Key.RESERVED + "."));
        }
        RunCommands operation = asked.with(commands, asked.id(), asked.holder());
        if (topology == null) {
            return runner.run(new CommandSequence(operation, 1));
        }
        TopologyTargets targets = new TopologyTargets(topology, operation.level(), lag);
        if (operation.holder() != 0
                && !port.admission().isClosed()
                && !strays.areHeldBy(operation.holder())
                && DirectStep.isPossible(operation, targets)) {
            return DirectStep.start(operation, targets, port.timers(), runner);
        } else if (commands.size() == 1) {
            return runner.run(new CommandSequence(operation, 1));
        }
        return commands.getFirst().isLatchOperation() ? onLatches(operation, targets) : onKeys(operation, targets);
    }

    /** The same under another admission. */
    public CommandRequests through(RequestPorts other) {
        return new CommandRequests(other, lag);
    }

    /** Runs commands on valid keys at all their shards side by side, without latches, and gives the result of each. */
    public CompletionStage<List<Result<Executed>>> runInAnyOrder(RunCommands operation) {
        TopologyTargets targets =
                new TopologyTargets(Objects.requireNonNull(port.topology().get()), operation.level(), lag);
        List<Command> commands = operation.commands();
        CommandSplit split = new CommandSplit(commands.stream()
                .map(each -> targets.shardOf(targets.partitionOf(each.key()), targets.firstOf(each.key())))
                .toList());
        return runner.runShares(split, number -> {
                    List<Command> share = split.share(number, commands);
                    return new CommandSequence(
                            operation.with(share, operation.id().plus(number * commands.size()), 0), share.size());
                })
                .thenApply(results -> split.join(results, commands.size()));
    }

    public CompletionStage<Result<Integer>> commit(CommitCommands commit) {
        if (commit.staged().isWhole()) {
            return WholeCommit.start(commit, port, lag);
        }
        TopologyTargets targets =
                new TopologyTargets(Objects.requireNonNull(port.topology().get()), commit.level(), lag);
        List<StagedWrites.Write> writes = commit.staged().all();
        return new StagedCommit(commit, runner)
                .start(
                        writes,
                        Lists.transform(
                                writes,
                                write -> targets.shardOf(
                                        targets.partitionOf(write.command().key()), write.origin())));
    }

    /**
     * A client's roles are checked for a key, while a replica is told the name of the latch. 
     */
    private static Command onItsLatch(Command command) {
        Latching latching = command.verb().latching();
        Verb verb = latching.onKey();
        Key key = switch (latching.target()) {
            case KEY -> command.key();
            case TAG ->
                new Key(DatabaseKeys.stored(
                        DatabaseKeys.databaseOf(command.key()), KeySpace.groupOf(DatabaseKeys.nameOf(command.key()))));
            case COMMON -> COMMON;
        };
        return new Command(verb, key, command.arguments());
    }

    /**
     * Latches are taken replica by replica, in an order that all nodes share. So transactions that ask for them in a
     * common order do not wait for each other in a cycle.
     */
    private CompletionStage<Result<List<Result<Executed>>>> onLatches(RunCommands operation, TopologyTargets targets) {
        List<Command> commands = operation.commands();
        if (targets.isSingleNode() || targets.hasHome()) {
            return runner.run(new CommandSequence(operation, commands.size()));
        }
        List<NodeId> firsts = List.copyOf(Lists.transform(commands, command -> targets.firstOf(command.key())));
        if (!commands.getFirst().verb().equals(Verbs.HOLD)) {
            return runner.runUnordered(operation, firsts).thenApply(Result.Done::new);
        }
        List<Command> sorted = IntStream.range(0, commands.size())
                .boxed()
                .sorted(Comparator.comparing(firsts::get))
                .map(commands::get)
                .toList();
        // The latches are taken as a whole: each gets the first failure, or else the reply of the last.
        return runner.run(
                        new CommandSequence(operation.with(sorted, operation.id(), operation.holder()), sorted.size()))
                .thenApply(result -> result.map(held -> Collections.nCopies(
                        sorted.size(),
                        held.stream()
                                .filter(each -> each instanceof Result.Failed)
                                .findFirst()
                                .orElse(held.getLast()))));
    }

    /**
     * A home runs the commands together. Elsewhere the latches of a split cost a round trip, which two commands do not
     * win back.
     */
    private CompletionStage<Result<List<Result<Executed>>>> onKeys(RunCommands operation, TopologyTargets targets) {
        List<TopologyTargets.Shard> shards = targets.hasHome() || targets.isSingleShard() || operation.mayBeRetry()
                ? List.of()
                : CommandSplit.placesOfFirst(operation.commands(), targets::shardOf);
        return shards.size() > 2 && !shards.stream().allMatch(shards.getFirst()::equals)
                ? new SplitPipeline(operation, shards, runner, port.clock()).start()
                : runner.run(new CommandSequence(operation, 1));
    }
}
