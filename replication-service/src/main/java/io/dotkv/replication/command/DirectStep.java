package io.dotkv.replication.command;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A step of a program that runs in the process of its home. The program was admitted when it took its latches, and a
 * step that has nothing to wait for needs no coordination: it is one call to the own storage. After a refusal nothing
 * has run, and a {@link CommandCoordination} takes over.
 */
final class DirectStep extends Timers.Alarm {
    private final RunCommands operation;
    private final ReplicaClient own;
    private final Timers timers;
    private final SequenceRunner otherwise;
    private final CompletableFuture<Result<List<Result<Executed>>>> result = new CompletableFuture<>();
    private boolean hasEnded;
    private boolean hasAlarm;

    private DirectStep(RunCommands operation, ReplicaClient own, Timers timers, SequenceRunner otherwise) {
        this.operation = operation;
        this.own = own;
        this.timers = timers;
        this.otherwise = otherwise;
    }

    /** Whether these commands stage whole writes or keep latches, and the own storage can run them at once. */
    static boolean isPossible(RunCommands operation, TopologyTargets targets) {
        List<ReplicaClient> order = targets.topology().homeOrder(operation.level());
        if (order.isEmpty()
                || !order.getFirst().isOwn()
                || !order.getFirst().storage().isInProcess()) {
            return false;
        }
        NodeId own = order.getFirst().node();
        StagedWrites staged = operation.staged();
        if (staged == null) {
            return operation.commands().getFirst().isLatchOperation() && operation.isFollowUp();
        }
        NodeId origin = staged.onlyOrigin();
        if (!staged.isWhole() || !(origin == null ? targets.takesPrograms(own) : origin.equals(own))) {
            return false;
        }
        for (Command command : operation.commands()) {
            PartitionId partition = targets.partitionOf(command.key());
            if (targets.tooFew(partition, command) != null || targets.mayLag(partition, own)) {
                return false;
            }
        }
        return true;
    }

    static CompletionStage<Result<List<Result<Executed>>>> start(
            RunCommands operation, TopologyTargets targets, Timers timers, SequenceRunner otherwise) {
        Topology topology = targets.topology();
        boolean isStaged = operation.staged() != null;
        DirectStep step =
                new DirectStep(operation, topology.homeOrder(operation.level()).getFirst(), timers, otherwise);
        step.own.execute(
                new Requests.Execute(
                        topology.placement(),
                        operation.commands(),
                        operation.id(),
                        operation.holder(),
                        operation.instantMillis(),
                        new Requests.Execute.Mode(
                                Requests.Execute.Retries.NONE,
                                false,
                                isStaged,
                                topology.isLocal(operation.level()),
                                false,
                                !targets.isSingleNode(),
                                isStaged),
                        operation.deadlineNanos()),
                step::answered);
        step.watchDeadline();
        return step.result;
    }

    private synchronized void watchDeadline() {
        hasAlarm = !hasEnded;
        if (hasAlarm) {
            timers.set(this, operation.deadlineNanos());
        }
    }

    /** Returns false if it has ended before. */
    private synchronized boolean end() {
        boolean isFirst = !hasEnded;
        hasEnded = true;
        if (hasAlarm) {
            timers.stop(this);
        }
        return isFirst;
    }

    private void answered(Outcome<List<Execution>> outcome) {
        if (!end()) {
            return;
        }
        switch (outcome) {
            case Outcome.Done<List<Execution>>(List<Execution> executions) ->
                result.complete(new Result.Done<>(take(executions)));
            case Outcome.Refused<List<Execution>> _ -> {
                var _ = otherwise.run(new CommandSequence(operation, 1)).thenAccept(result::complete);
            }
            case Outcome.Unknown<List<Execution>> _ ->
                fail(Failure.Reason.REFUSED_BY_REPLICAS, " was not done (" + outcome.trouble() + ").");
        }
    }

    private List<Result<Executed>> take(List<Execution> executions) {
        List<Result<Executed>> results = new ArrayList<>(executions.size());
        for (Execution execution : executions) {
            int at = results.size();
            if (execution.delta() != null) {
                Objects.requireNonNull(operation.staged())
                        .add(
                                new StagedWrites.Write(
                                        operation.commands().get(at),
                                        operation.id().plus(at),
                                        own.node(),
                                        execution),
                                false);
            }
            results.add(new Result.Done<>(new Executed(execution.reply(), execution.effect(), 0, execution.delta())));
        }
        return results;
    }

    @Override
    protected void ring() {
        if (end()) {
            fail(Failure.Reason.DEADLINE, " was not done before its deadline (no answer).");
        }
    }

    /**
     * Reports the step as not applied. That is right even if it has run, because a program commits nothing after a
     * failure, and so is undone.
     */
    private void fail(Failure.Reason reason, String words) {
        Failure failure = new Failure(
                reason, CommandCoordination.subjectOf(operation.commands().getFirst()) + words);
        result.complete(new Result.Done<>(List.of(new Result.NotApplied<>(failure))));
    }
}
