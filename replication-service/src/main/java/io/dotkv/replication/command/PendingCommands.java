package io.dotkv.replication.command;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.coordinate.KeyCatchUp;
import io.dotkv.replication.coordinate.PendingSpread;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.Quorum;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The shell of one {@link RunCommands}. It has one call at a time, with the next commands that go to the same replica.
 * So they take effect in order, while the changes of earlier ones are still on their way to the other replicas.
 *
 * <p>Answers and the alarm come on any thread.
 */
public final class PendingCommands extends Timers.Alarm {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(64);

    /** No further command is begun after so many bytes of replies, and no more than that are sent in one call. */
    private static final long CALL_BYTES = 1 << 20;

    /** Nor is one begun after this part of the time, so that each has nearly all of it. */
    private static final int BEGINNING_PARTS = 10;

    private final RunCommands operation;
    private final List<Command> commands;
    private final RequestPorts port;
    private final LagCheck lag;
    private final CommandRoute route = new CommandRoute();
    private final CommandResults results;
    private final long heldUntilNanos;
    private final long beginsUntilNanos;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long replyBytes;
    private String trouble = "no answer";
    private int next;
    private int sent;
    private boolean isOver;

    private PendingCommands(RunCommands operation, List<Command> commands, RequestPorts port, LagCheck lag) {
        this.operation = operation;
        this.commands = commands;
        this.port = port;
        this.lag = lag;
        this.results = new CommandResults(commands.size());
        long nowNanos = port.clock().monotonicNanos();
        this.heldUntilNanos =
                nowNanos + Math.min(HeldRequest.LONGEST_NANOS, (operation.deadlineNanos() - nowNanos) / 2);
        this.beginsUntilNanos = nowNanos + (operation.deadlineNanos() - nowNanos) / BEGINNING_PARTS;
    }

    /** Admits the operation and begins it. If the stage is cancelled, no further command is begun. */
    public static CompletionStage<Result<List<Result<Executed>>>> start(
            RunCommands operation, RequestPorts port, LagCheck lag) {
        List<Command> commands = new ArrayList<>(operation.commands().size());
        long bytes = 0;
        for (Command command : operation.commands()) {
            if (!ElementRows.mayOwn(command.key())) {
                break;
            }
            commands.add(onItsLatch(command));
            bytes += command.sizeBytes();
        }
        if (commands.isEmpty()) {
            return Result.refused(new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "The command was not done: its key must have at most " + ElementRows.MAX_OWNER_BYTES
                            + " bytes, and must not begin with the reserved bytes " + Key.RESERVED + "."));
        }
        long admitted = bytes;
        Function<String, Failure> refusal = port.admit(admitted, operation.deadlineNanos());
        if (refusal != null) {
            return Result.refused(refusal.apply(subjectOf(commands.getFirst())));
        }
        PendingCommands pending = new PendingCommands(operation, commands, port, lag);
        pending.step();
        var all = pending.results.all();
        boolean isTimed = !all.isDone();
        if (isTimed) {
            port.timers().set(pending, operation.deadlineNanos());
        }
        var _ = all.whenComplete((_, _) -> {
            if (isTimed) {
                port.timers().stop(pending);
            }
            port.admission().leave(admitted);
            port.admission().done();
        });
        return all;
    }

    private static Command onItsLatch(Command command) {
        boolean holds = command.verb().equals(Verbs.HOLD_TAG);
        return holds || command.verb().equals(Verbs.RELEASE_TAG)
                ? new Command(
                        holds ? Verbs.HOLD : Verbs.RELEASE,
                        new Key(KeySpace.groupOf(command.key().bytes())),
                        List.of())
                : command;
    }

    private static String subjectOf(Command command) {
        return "The command " + command.verb().name() + " on key " + KeyText.of(command.key());
    }

    private void step() {
        if (results.all().isDone()) {
            return;
        } else if (next == commands.size() || (hasDoneEnough() && route.doubtful() == 0)) {
            results.close();
            return;
        }
        Topology topology = Objects.requireNonNull(port.topology().get());
        Command command = commands.get(next);
        PartitionId partition = topology.partitionOf(command.key());
        ReplicaClient replica = route.choose(topology, partition, command);
        if (!topology.hasEnough(partition, operation.level(), command.verb().writes())) {
            awaitReplicas(topology, partition, command);
        } else if (replica == null) {
            proceed(route.exhausted(), null);
        } else if (needsCatchUp(topology, partition, replica, command)) {
            var _ = KeyCatchUp.of(command.key(), operation, replica, topology, port)
                    .whenComplete((_, _) -> send(topology, replica, 1));
        } else {
            send(topology, replica, runLength(topology, replica));
        }
    }

    private boolean hasDoneEnough() {
        return replyBytes > CALL_BYTES || (next > 0 && port.clock().monotonicNanos() - beginsUntilNanos > 0);
    }

    private boolean needsCatchUp(Topology topology, PartitionId partition, ReplicaClient replica, Command command) {
        return !topology.isAlone(partition) && !command.isLatchOperation() && lag.mayLag(topology, partition, replica);
    }

    /** How many of the next commands go to this replica, as the first does. */
    private int runLength(Topology topology, ReplicaClient replica) {
        long bytes = commands.get(next).sizeBytes();
        int steps = commands.get(next).arguments().size();
        int end = next + 1;
        for (; end < commands.size() && bytes < CALL_BYTES && steps < Requests.Execute.STEPS; end++) {
            Command command = commands.get(end);
            PartitionId partition = topology.partitionOf(command.key());
            if (!replica.equals(route.choose(topology, partition, command))
                    || !topology.hasEnough(
                            partition, operation.level(), command.verb().writes())
                    || needsCatchUp(topology, partition, replica, command)) {
                break;
            }
            bytes += command.sizeBytes();
            steps += command.arguments().size();
        }
        return end - next;
    }

    private void awaitReplicas(Topology topology, PartitionId partition, Command command) {
        Candidates candidates = topology.candidates(partition, topology.preferred(partition), operation.level());
        Quorum quorum = command.verb().writes() ? candidates.writes() : candidates.reads();
        boolean waits = route.doubtful() > 0 || port.clock().monotonicNanos() - heldUntilNanos < 0;
        trouble = "too few replicas can be reached";
        proceed(
                waits ? CommandRoute.Next.AFTER_PAUSE : CommandRoute.Next.GIVE_UP,
                FailureMessages.tooFew(subjectOf(command), candidates, quorum, candidates.reachable()));
    }

    private void send(Topology topology, ReplicaClient replica, int count) {
        List<Command> run = commands.subList(next, next + count);
        synchronized (this) {
            if (isOver || results.all().isDone()) {
                return;
            }
            sent = count;
        }
        boolean isRemembered = !replica.isOwn() || operation.mayBeRetry();
        Requests.Execute.Mode mode = new Requests.Execute.Mode(
                isRemembered || topology.all().size() > 1,
                isRemembered,
                operation.mayBeRetry() || route.doubtful() > 0,
                route.acceptsLag());
        replica.execute(
                new Requests.Execute(
                        topology.placement(),
                        run,
                        operation.id().plus(next),
                        operation.holder(),
                        operation.instantMillis(),
                        mode,
                        operation.deadlineNanos()),
                outcome -> answered(topology, replica.node(), run, outcome));
    }

    private void answered(Topology topology, NodeId node, List<Command> run, Outcome<List<Execution>> outcome) {
        topology.saw(outcome);
        List<Runnable> spreads = new ArrayList<>(0);
        CommandRoute.Next then;
        synchronized (this) {
            sent = 0;
            then = switch (outcome) {
                case Outcome.Done<List<Execution>>(List<Execution> executions) -> {
                    executions.forEach(execution -> take(execution, topology, node, spreads));
                    route.ran(executions.size());
                    next += executions.size();
                    yield CommandRoute.Next.AT_ONCE;
                }
                case Outcome.Refused<List<Execution>>(Refusal refusal) -> route.refused(node, refusal);
                case Outcome.Unknown<List<Execution>> _ -> route.lost(node, run);
            };
            trouble = outcome instanceof Outcome.Done ? "no answer" : node + ": " + outcome.trouble();
        }
        spreads.forEach(Runnable::run);
        if (then == CommandRoute.Next.GIVE_UP && outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)) {
            boolean wasApplied = refusal.cause() == Refusal.Cause.ALREADY_APPLIED;
            String subject = subjectOf(run.getFirst());
            fail(wasApplied ? unknown(subject) : FailureMessages.refused(subject, node, refusal), wasApplied ? 1 : 0);
        } else {
            proceed(then, null);
        }
    }

    private void take(Execution execution, Topology topology, NodeId node, List<Runnable> spreads) {
        Delta delta = execution.delta();
        replyBytes += Reply.weightBytes(execution.reply());
        if (delta == null || topology.all().size() == 1) {
            results.add(new Result.Done<>(new Executed(execution.reply(), execution.effect(), delta == null ? 0 : 1)));
            return;
        }
        Consumer<Result<Executed>> taker = results.reserve();
        PendingSpread spread = new PendingSpread(
                delta,
                execution.requestId(),
                operation,
                port,
                copies ->
                        taker.accept(copies.map(count -> new Executed(execution.reply(), execution.effect(), count))));
        spreads.add(() -> spread.start(topology, node, execution.fence()));
    }

    private void proceed(CommandRoute.Next then, @Nullable Failure failure) {
        if (then == CommandRoute.Next.GIVE_UP) {
            fail(Objects.requireNonNull(failure), 0);
        } else if (then == CommandRoute.Next.AT_ONCE) {
            step();
        } else if (port.admission().isClosed()) {
            fail(FailureMessages.stopping(subjectOf(commands.get(next))), 0);
        } else {
            port.timers().run(this::step, pauseNanos);
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        }
    }

    private Failure unknown(String subject) {
        return new Failure(
                Failure.Reason.LEVEL_LOST,
                subject + " has an unknown outcome (" + trouble + "). It may have been applied, or may still be.");
    }

    /** Ends the next command with a failure, and all that may have run with it. */
    private void fail(Failure failure, int applied) {
        synchronized (this) {
            int open = isOver ? 0 : Math.max(applied, Math.max(sent, route.doubtful()));
            for (Command command : commands.subList(next, next + open)) {
                results.add(
                        command.verb().writes()
                                ? new Result.Unknown<>(unknown(subjectOf(command)))
                                : new Result.NotApplied<>(failure));
            }
            if (open == 0 && !isOver && next < commands.size()) {
                results.add(new Result.NotApplied<>(failure));
            }
            isOver = true;
            results.seal();
        }
        results.close();
    }

    @Override
    protected void ring() {
        Failure late;
        synchronized (this) {
            String subject = subjectOf(commands.get(Math.min(next, commands.size() - 1)));
            late = new Failure(
                    Failure.Reason.DEADLINE, subject + " was not done before its deadline (" + trouble + ").");
        }
        fail(late, 0);
        results.abandon(
                new Result.Unknown<>(
                        new Failure(
                                Failure.Reason.DEADLINE,
                                "The command has an unknown outcome: one replica has run it, and too few others had confirmed that at its deadline.")));
    }
}
