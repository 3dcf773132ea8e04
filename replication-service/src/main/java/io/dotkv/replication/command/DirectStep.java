package io.dotkv.replication.command;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Requests.Execute.Durability;
import io.dotkv.storage.api.Requests.Execute.Mode;
import io.dotkv.storage.api.Requests.Execute.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs some requests, a <i>step</i>, as one call to this node's storage. It is used if this node is the home and has
 * its storage in this process. The step is a single read, consists of commands of a program, or renews or releases
 * latches. So it waits for no other replica: writes are sent on only at the commit. The step of a program skips
 * admission control, which the program passed when it acquired its latches. If the storage refuses the call, or a
 * single read fails, nothing has changed, and a {@link CommandCoordination} takes over.
 */
final class DirectStep extends Timers.Alarm {
    private final RunCommands operation;
    private final ReplicaClient own;
    private final RequestPorts port;
    private final SequenceRunner otherwise;
    private final CompletableFuture<Result<List<Result<Executed>>>> result = new CompletableFuture<>();
    private boolean hasEnded;
    private boolean hasAlarm;

    private DirectStep(RunCommands operation, ReplicaClient own, RequestPorts port, SequenceRunner otherwise) {
        this.operation = operation;
        this.own = own;
        this.port = port;
        this.otherwise = otherwise;
    }

    static CompletionStage<Result<List<Result<Executed>>>> start(
            RunCommands operation,
            HomeEpoch epoch,
            TopologyTargets targets,
            RequestPorts port,
            SequenceRunner otherwise) {
        if (operation.holder() == 0 && !admits(operation, port)) {
            return otherwise.run(new CommandSequence(operation, 1));
        }
        Topology topology = targets.topology();
        boolean isBatched = !epoch.isNone();
        DirectStep step = new DirectStep(operation, topology.all().getFirst(), port, otherwise);
        step.own.execute(
                new Requests.Execute(
                        topology.placement(),
                        operation.requests(),
                        operation.id(),
                        operation.holder(),
                        operation.instantMillis(),
                        new Mode(
                                        Requests.Execute.Retries.NONE,
                                        operation.staged() == null ? Durability.AT_ONCE : Durability.UNDOABLE)
                                .in(epoch)
                                .withIf(isBatched, Option.BATCHED)
                                .withIf(isBatched && targets.allowsFolding(operation), Option.FOLDS)
                                .withIf(targets.isLocal(), Option.LOCAL)
                                .withIf(!targets.isSingleNode(), Option.MAY_LACK_EXPIRY),
                        operation.deadlineNanos(),
                        null,
                        operation.maxReplyBytes()),
                outcome -> step.confirm(outcome, epoch, targets));
        step.watchDeadline();
        return step.result;
    }

    /** A traced read is left to the coordination, which has a span. */
    private static boolean admits(RunCommands read, RequestPorts port) {
        return !Span.current().isRecording()
                && port.admit(read.requests().getFirst().sizeBytes(), read.deadlineNanos()) == null;
    }

    private synchronized void watchDeadline() {
        hasAlarm = !hasEnded;
        if (hasAlarm) {
            port.timers().set(this, operation.deadlineNanos());
        }
    }

    /** Marks the step as ended, and stops its timer. Returns false if the step had ended before. */
    private boolean end() {
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            hasEnded = true;
            if (hasAlarm) {
                port.timers().stop(this);
            }
        }
        if (operation.holder() == 0) {
            port.admission().leave(operation.requests().getFirst().sizeBytes());
            port.admission().done();
        }
        return true;
    }

    private void confirm(Outcome<List<Execution>> outcome, HomeEpoch epoch, TopologyTargets targets) {
        if (epoch.isNone() || !(outcome instanceof Outcome.Done<List<Execution>>(List<Execution> executions))) {
            answered(outcome);
            return;
        }
        EpochCheck check = new EpochCheck(operation, targets);
        List<ProgramEpochs.Use> ofCall = targets.usesOf(operation.requests().subList(0, executions.size()), epoch);
        check.confirm(check.with(ofCall), trouble -> answered(trouble == null ? outcome : Outcome.unknown(trouble)));
    }

    private void answered(Outcome<List<Execution>> outcome) {
        if (!end()) {
            return;
        }
        switch (outcome) {
            case Outcome.Done<List<Execution>>(List<Execution> executions) ->
                result.complete(new Result.Done<>(take(executions)));
            case Outcome.Unknown<List<Execution>> _
            when operation.holder() != 0 ->
                fail(Failure.Reason.REFUSED_BY_REPLICAS, " was not done (" + outcome.trouble() + ").");
            case Outcome.Refused<List<Execution>>(Refusal refusal)
            when refusal.cause() == Refusal.Cause.REPLY_TOO_LARGE ->
                fail(FailureMessages.refused(
                        CommandCoordination.subjectOf(operation.requests().getFirst()), own.node(), refusal));
            case Outcome.Refused<List<Execution>> _, Outcome.Unknown<List<Execution>> _ -> {
                var _ = otherwise.run(new CommandSequence(operation, 1)).thenAccept(result::complete);
            }
        }
    }

    private List<Result<Executed>> take(List<Execution> executions) {
        List<Result<Executed>> results = new ArrayList<>(executions.size());
        for (Execution execution : executions) {
            int at = results.size();
            StagedWrites staged = operation.staged();
            // A single read has a delta if it has marked expired values.
            if (execution.hasWritten() && staged != null) {
                staged.add(new StagedWrites.Write((Command) operation.requests().get(at), own.node(), execution));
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
     * Reports the step as not applied. That is right even if the step has run, because a program commits nothing after
     * a failure, and so is undone.
     */
    private void fail(Failure.Reason reason, String words) {
        fail(new Failure(
                reason, CommandCoordination.subjectOf(operation.requests().getFirst()) + words));
    }

    private void fail(Failure failure) {
        result.complete(new Result.Done<>(List.of(new Result.NotApplied<>(failure))));
    }
}
