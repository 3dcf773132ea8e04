package io.dotkv.replication.command;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.IssuedTicket;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The coordinator's entry for running Redis commands and latch requests at their replicas, and for committing the
 * writes of a program. {@link CommandPath} chooses how the requests are sent, such as in sequence or side by side. Any
 * thread.
 */
public final class CommandRequests {

    /**
     * The name of the common latch. If a client has a key of this name, that key merely has the same latch. Nothing is
     * stored for a latch, so the key's value is not affected.
     */
    private static final Key COMMON = Key.of("\0common latch");

    private final RequestPorts port;
    private final Homes homes;
    private final LagCheck lag;
    private final StrayLatches strays = new StrayLatches();
    private final SequenceRunner runner;

    public CommandRequests(RequestPorts port, Homes homes, LagCheck.OwnLag ownLag) {
        this(port, homes, new LagCheck(port, ownLag));
    }

    private CommandRequests(RequestPorts port, Homes homes, LagCheck lag) {
        this.port = port;
        this.homes = homes;
        this.lag = lag;
        this.runner = sequence -> PendingCommands.start(sequence, port, this::targetsAt, strays);
    }

    private TopologyTargets targetsAt(Consistency level) {
        return new TopologyTargets(Objects.requireNonNull(port.topology().get()), level, lag, homes);
    }

    public CompletionStage<Result<List<Result<Executed>>>> run(RunCommands asked) {
        List<KeyRequest> requests = new ArrayList<>(asked.requests().size());
        for (KeyRequest request : asked.requests()) {
            if (!ElementRows.mayOwn(request.key())) {
                break;
            }
            requests.add(request instanceof LatchRequest latch ? resolved(latch) : request);
        }
        if (requests.isEmpty()) {
            return Result.refused(new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "The command was not done: its key must have at most " + ElementRows.MAX_OWNER_BYTES
                            + " bytes, and must not begin with the reserved bytes " + Key.RESERVED + "."));
        }
        RunCommands operation = asked.with(requests, asked.id(), asked.holder());
        Topology topology = port.topology().get();
        if (topology == null) {
            // The runner refuses the commands, with the error that there is no cluster yet.
            return runner.run(new CommandSequence(operation, 1));
        }
        if (PartitionFlush.is(requests.getFirst()) && !topology.supports(Feature.HOME_FLUSH)) {
            return CompletableFuture.completedFuture(new Result.Done<>(List.of(CommandCoordination.NO_FLUSH)));
        }
        if (topology.format() < Feature.CURRENT_FORMAT
                && !requests.stream().allMatch(each -> isKnown(each, topology))) {
            return Result.refused(
                    new Failure(
                            Failure.Reason.UPGRADE_UNFINISHED,
                            "The command was not done: some nodes run an older release, which does not know it. Finish the upgrade."));
        }
        if (operation.isWhole()
                && (!topology.supports(Feature.WHOLE_CALLS)
                        || requests.size() < asked.requests().size())) {
            return CompletableFuture.completedFuture(new Result.Done<>(List.of(CommandCoordination.NOT_WHOLE)));
        }
        TopologyTargets targets = new TopologyTargets(topology, operation.level(), lag, homes);
        boolean maySkipAdmission =
                operation.holder() != 0 && !port.admission().isClosed() && !strays.areHeldBy(operation.holder());
        return switch (CommandPath.of(operation, targets, maySkipAdmission)) {
            case CommandPath.Direct(HomeEpoch epoch) -> DirectStep.start(operation, epoch, targets, port, runner);
            case CommandPath.Sequence(int required) -> runner.run(new CommandSequence(operation, required));
            case CommandPath.Split(var homes) -> new SplitPipeline(operation, homes, runner, port.clock()).start();
            case CommandPath.LatchesInOrder _ -> acquireInOrder(operation, targets);
            case CommandPath.LatchesSideBySide _ ->
                runner.runUnordered(operation, Lists.transform(requests, each -> targets.firstOf(each.key())))
                        .thenApply(Result.Done::new);
        };
    }

    private static boolean isKnown(KeyRequest request, Topology topology) {
        Feature needed = request instanceof Command command ? Verbs.featureOf(command.verb()) : null;
        return needed == null || topology.supports(needed);
    }

    /** A copy with other {@link RequestPorts}, for commands with their own admission control, such as evictions. */
    public CommandRequests through(RequestPorts other) {
        return new CommandRequests(other, homes, lag);
    }

    /**
     * Runs commands on valid keys in all their partitions side by side, without latches, and gives the result of each.
     */
    public CompletionStage<List<Result<Executed>>> runInAnyOrder(RunCommands operation) {
        TopologyTargets targets = targetsAt(operation.level());
        List<? extends KeyRequest> commands = operation.requests();
        CommandSplit split = new CommandSplit(Lists.transform(commands, each -> targets.partitionOf(each.key())));
        return runner.runShares(split, number -> {
                    List<KeyRequest> share = split.share(number, commands);
                    return new CommandSequence(
                            operation.with(share, operation.id().plus(number * commands.size()), 0), share.size());
                })
                .thenApply(results -> split.join(results, commands.size()));
    }

    /** Empty unless the keys have one home that commits in batches. A receipt does not prove the level {@code ALL}. */
    public Optional<IssuedTicket> ticketFor(Consistency level, List<Key> keys) {
        Topology topology = port.topology().get();
        if (topology == null || topology.sharedOrder(keys, level).isEmpty()) {
            return Optional.empty();
        }
        TopologyTargets targets = new TopologyTargets(topology, level, lag, homes);
        PartitionId partition = keys.isEmpty() ? new PartitionId(0) : topology.partitionOf(keys.getFirst());
        if (!targets.hasEpochs(partition) || targets.needsMoreThanBatch(partition)) {
            return Optional.empty();
        }
        ProgramTicket ticket = new ProgramTicket(
                homes.tickets().next(topology, homes.epochOf(partition)), targets.region(), partition);
        return Optional.of(new SearchableTicket(ticket, topology, homes, port));
    }

    public CompletionStage<Result<Integer>> commit(CommitCommands commit) {
        return new ProgramCommit(commit, targetsAt(commit.level())).start(port);
    }

    public CompletionStage<Result<Boolean>> spill(SpillCommands spill) {
        return new ProgramSpill(spill, targetsAt(spill.level()), port).start();
    }

    /**
     * Replaces the key of a request by the name of the latch that is meant: the key itself, its hash tag, or
     * {@link #COMMON}. For example, the tag latch of {@code {user1}:cart} is named {@code {user1}}. The request has
     * carried the client's key so far, because the client's roles are checked against that key.
     */
    private LatchRequest resolved(LatchRequest request) {
        Key key = switch (request.target()) {
            case KEY -> request.key();
            case TAG ->
                new Key(DatabaseKeys.stored(
                        DatabaseKeys.databaseOf(request.key()), KeySpace.groupOf(DatabaseKeys.nameOf(request.key()))));
            case COMMON -> commonLatchOf(DatabaseKeys.databaseOf(request.key()));
        };
        return new LatchRequest(request.action(), LatchRequest.Target.KEY, key, request.note());
    }

    /**
     * Latches are acquired replica by replica, in an order that all nodes share. So programs that name their keys in a
     * common order do not wait for each other in a cycle.
     */
    private CompletionStage<Result<List<Result<Executed>>>> acquireInOrder(
            RunCommands operation, TopologyTargets targets) {
        List<? extends KeyRequest> sorted = operation.requests().stream()
                .sorted(Comparator.comparing(request -> targets.firstOf(request.key())))
                .toList();
        // The latches are acquired together: each request gets the first failure, or else the reply of the last.
        return runner.run(
                        new CommandSequence(operation.with(sorted, operation.id(), operation.holder()), sorted.size()))
                .thenApply(result -> result.map(held -> Collections.nCopies(
                        sorted.size(),
                        held.stream()
                                .filter(each -> each instanceof Result.Failed)
                                .findFirst()
                                .orElse(held.getLast()))));
    }

    /** A database of one piece has a common latch of its own, so that its scripts need no other home. */
    private Key commonLatchOf(int database) {
        Topology topology = port.topology().get();
        return topology != null && topology.partitioning().rules().of(database) == PartitionRule.DATABASE
                ? DatabaseKeys.stored(database, COMMON)
                : COMMON;
    }
}
