package io.dotkv.replication.command;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs.Use;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.commit.ReceiptSearch;
import io.dotkv.replication.coordinate.ExpiryCatchUp;
import io.dotkv.replication.coordinate.KeyCatchUp;
import io.dotkv.replication.coordinate.PackedSpread;
import io.dotkv.replication.coordinate.PendingSpread;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.coordinate.SpreadRequest;
import io.dotkv.replication.coordinate.WaitingRequest;
import io.dotkv.replication.route.CallTickets;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ReceiptReplies;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls and sets the timers for one {@link CommandCoordination}, which only decides how a sequence of
 * commands goes on. This class tells it what has happened, such as an answer or a timeout (an <i>event</i>), and
 * carries out the <i>effects</i> that it returns, such as the next call.
 */
final class PendingCommands extends RunningCoordination<CommandEffect> {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A call may be given up after this time, when its replica would refuse it as late. */
    private static final long OVERDUE_NANOS = Requests.Execute.LATE_NANOS + LOOK_NANOS;

    /**
     * After this time, a call with a ticket polls whether its home has been replaced although it responds. A home that
     * hangs counts as silent by then. An earlier poll would renew its lease, for which a takeover would have to wait.
     */
    private static final long UNANSWERED_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** A home that hangs is replaced within a second after its call is overdue. These looks notice that sooner. */
    private static final long QUICK_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    /** Commands under latches wait for memory only this long, so that the latches do not expire meanwhile. */
    private static final long LATCHED_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS) / 2;

    private final RunCommands operation;
    private final long beganNanos;
    private final CommandCoordination coordination;
    private final StrayLatches strays;
    private final long sizeBytes;
    private final CompletableFuture<Result<List<Result<Executed>>>> result = new CompletableFuture<>();

    /**
     * The replicas under the present topology. The field changes only after a pause, so a delta is sent under the
     * topology of the call that made it.
     */
    private volatile TopologyTargets targets;

    /** Whether the answer to the last call has come from its receipt, which has no deltas to send. */
    private volatile boolean isFromReceipt;

    private final EpochCheck epochs;

    /** Whether the last answered call was batched. Its spreads begin before the next call does. */
    private volatile boolean wasBatched;

    /** For the replies that the caller has not reserved. It ends with the answer. */
    private final MemoryAccount.Reservation room;

    private volatile @Nullable CompletableFuture<Void> awaitedRoom;
    private volatile boolean isAnswered;

    private final AtomicReference<@Nullable Awaited> awaited = new AtomicReference<>();

    /** The call that is under way, and the event that ends it if its replica stops answering heartbeats. */
    private record Awaited(ReplicaClient replica, long sentNanos, boolean hasTicket, Runnable onSilence) {}

    /** The last catch-up, with the start of its last attempt. */
    private volatile @Nullable RunningCatchUp catchingUp;

    private record RunningCatchUp(
            Awaited call, Key key, long triedNanos, Function<Topology, CompletionStage<CatchUpEnd>> attempt) {}

    private record CatchUpEnd(boolean hasSucceeded, Supplier<List<CommandEffect>> event) {}

    private PendingCommands(
            CommandSequence sequence, TopologyTargets targets, long sizeBytes, RequestPorts port, StrayLatches strays) {
        super("coordinate commands", port);
        this.strays = strays;
        this.operation = sequence.operation();
        this.targets = targets;
        this.epochs = new EpochCheck(operation, targets);
        this.sizeBytes = sizeBytes;
        this.room = port.admission().replies().new Reservation();
        this.beganNanos = port.clock().monotonicNanos();
        this.coordination = new CommandCoordination(sequence, targets, beganNanos);
    }

    /** Admits the commands and begins them. If the stage is cancelled, no further command is begun. */
    static CompletionStage<Result<List<Result<Executed>>>> start(
            CommandSequence sequence,
            RequestPorts port,
            Function<Consistency, TopologyTargets> targetsAt,
            StrayLatches strays) {
        RunCommands operation = sequence.operation();
        long bytes = 0;
        for (KeyRequest command : operation.requests()) {
            bytes += command.sizeBytes();
        }
        Function<String, Failure> refusal = port.admit(bytes, operation.deadlineNanos());
        // A follow-up may exceed the limits, because a refusal would cost its program the latches or the changes.
        if (refusal != null
                && !(operation.isFollowUp()
                        && port.topology().get() != null
                        && port.admission().enterFollowUp(bytes))) {
            long sizeBytes = bytes;
            return WaitingRequest.after(
                    refusal.apply(
                            CommandCoordination.subjectOf(operation.requests().getFirst())),
                    port,
                    sizeBytes,
                    operation.deadlineNanos(),
                    () -> admitted(sequence, targetsAt.apply(operation.level()), sizeBytes, port, strays));
        }
        return admitted(sequence, targetsAt.apply(operation.level()), bytes, port, strays);
    }

    private static CompletionStage<Result<List<Result<Executed>>>> admitted(
            CommandSequence sequence, TopologyTargets targets, long bytes, RequestPorts port, StrayLatches strays) {
        long nowNanos = port.clock().monotonicNanos();
        PendingCommands pending = new PendingCommands(sequence, targets, bytes, port, strays);
        pending.decide(() -> pending.coordination.proceed(targets, nowNanos));
        // A read from memory is answered by now. Other operations need a timer, which calls ring() to check the
        // deadline and whether the awaited replica still answers heartbeats.
        if (!pending.result.isDone()) {
            pending.decide(List::of, pending.nextLookNanos(nowNanos));
        }
        return pending.result;
    }

    @Override
    protected void carryOut(CommandEffect effect) {
        switch (effect) {
            case CommandEffect.Execute _
            when result.isCancelled() -> ended(() -> coordination.notSent(FailureMessages::expired));
            case CommandEffect.Execute call -> executeIfIsolated(call);
            case CommandEffect.AwaitHome _
            when result.isCancelled() -> ended(() -> coordination.notSent(FailureMessages::expired));
            case CommandEffect.AwaitHome(PartitionId partition) -> awaitHome(partition);
            case CommandEffect.SupplyHome supply -> supply(supply);
            case CommandEffect.AwaitRoom(long bytes) -> awaitRoom(bytes);
            case CommandEffect.CatchUp call -> catchUp(call);
            case CommandEffect.CatchUpExpiry call -> catchUpExpiry(call);
            case CommandEffect.Pause(long nanos) -> pause(nanos);
            case CommandEffect.Spread spread -> spread(spread);
            case CommandEffect.SpreadAll spread -> spread(spread);

            case CommandEffect.Answer(List<Result<Executed>> results) -> answer(results);
        }
    }

    /** The homes of all latches are polled together, because a program holds its first ones during later polls. */
    private void awaitHome(PartitionId partition) {
        TopologyTargets present = targets;
        if (!present.hasCommonHome() && operation.requests().getFirst() instanceof LatchRequest) {
            operation.requests().stream()
                    .map(latch -> present.partitionOf(latch.key()))
                    .filter(present::hasEpochs)
                    .forEach(present::homeOf);
        }
        present.homes().await(partition, this::resume);
    }

    private void answer(List<Result<Executed>> results) {
        StagedWrites staged = operation.staged();
        NodeId givenUpAt = staged == null ? null : staged.givenUpAt();
        if (givenUpAt != null) {
            targets.lag().avoid(givenUpAt);
        }
        isAnswered = true;
        reply(result, new Result.Done<>(results), sizeBytes);
        releaseIfAnswered();
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        if (nowNanos - operation.deadlineNanos() >= 0) {
            decide(coordination::expired);
            return;
        }
        Awaited call = awaited.get();
        if (call != null && isWaitInVain(call, nowNanos - call.sentNanos) && giveUp(call)) {
            call.onSilence.run();
        }
        if (operation.holder() != 0 && nowNanos - beganNanos > LATCHED_WAIT_NANOS) {
            cancelWaitForRoom();
        }
        hedgeCatchUp(nowNanos);
        decide(List::of, nextLookNanos(nowNanos));
    }

    private boolean isWaitInVain(Awaited call, long waitedNanos) {
        return waitedNanos > OVERDUE_NANOS
                && ((call.hasTicket && waitedNanos > UNANSWERED_NANOS) || isGone(call.replica) || followsFarHome());
    }

    /** A call that was made just after its connection broke waits for the next connection, which may never come. */
    private boolean isGone(ReplicaClient replica) {
        return replica.isSilent()
                || (!replica.isReachable() && targets.topology().needsQuorum(operation.level()));
    }

    /** A guest never takes a home for silent, so it has to ask whether the home's own region has replaced it. */
    private boolean followsFarHome() {
        Topology topology = targets.topology();
        if (topology.isGuest()) {
            operation.requests().forEach(each -> targets.homes().follow(topology, topology.partitionOf(each.key())));
        }
        return topology.isGuest();
    }

    private long nextLookNanos(long nowNanos) {
        Awaited call = awaited.get();
        long waitedNanos = call == null ? 0 : nowNanos - call.sentNanos;
        boolean isQuick = waitedNanos > OVERDUE_NANOS && waitedNanos < 2 * OVERDUE_NANOS;
        return nowNanos + Math.min(isQuick ? QUICK_LOOK_NANOS : LOOK_NANOS, operation.deadlineNanos() - nowNanos);
    }

    private synchronized boolean giveUp(Awaited call) {
        return coordination.canDoWithout(
                        call.replica.node(),
                        targets.under(Objects.requireNonNull(port.topology().get())))
                && awaited.compareAndSet(call, null);
    }

    private Awaited await(ReplicaClient replica, Supplier<List<CommandEffect>> onSilence) {
        return await(replica, false, () -> ended(onSilence));
    }

    private Awaited await(ReplicaClient replica, boolean hasTicket, Runnable onSilence) {
        Awaited call = new Awaited(replica, port.clock().monotonicNanos(), hasTicket, onSilence);
        awaited.set(call);
        return call;
    }

    /** Takes the answer to a call. If the call was given up meanwhile, the answer is dropped as if it had been lost. */
    private void answered(Awaited call, Supplier<List<CommandEffect>> event) {
        if (awaited.compareAndSet(call, null)) {
            ended(event);
        }
    }

    private List<CommandEffect> proceed() {
        return coordination.proceed(targets, port.clock().monotonicNanos());
    }

    private void ended(Supplier<List<CommandEffect>> event) {
        decide(event);
        closed();
    }

    /** A program must not write by what it has read at a home that was replaced since. */
    private void executeIfIsolated(CommandEffect.Execute call) {
        if (operation.epochs() == null || !(operation.requests().get(call.from()) instanceof Command)) {
            execute(call);
            return;
        }
        epochs.confirm(epochs.with(List.of()), trouble -> {
            if (trouble == null) {
                execute(call);
            } else {
                ended(() -> coordination.unconfirmed(
                        List.of(), trouble, port.clock().monotonicNanos()));
            }
        });
    }

    private void execute(CommandEffect.Execute call) {
        long maxReplyBytes = coordination.hasCallerReserved() ? operation.maxReplyBytes() : reserve(call);
        if (maxReplyBytes == 0) {
            ended(() -> coordination.lacksRoom(coordination.keptBytes() + coordination.wantedBytes()));
            return;
        }
        Topology topology = targets.topology();
        ReplicaClient replica = topology.replica(call.node());
        List<? extends KeyRequest> requests = operation.requests().subList(call.from(), call.from() + call.count());
        CallTickets tickets = targets.homes().tickets();
        CallTicket ticket = call.mode().isBatched()
                        && targets.needsTicket(call.node())
                        && Iterables.any(requests, KeyRequest::writes)
                ? tickets.next(topology, call.mode().epoch())
                : null;
        isFromReceipt = false;
        Requests.Execute request = new Requests.Execute(
                topology.placement(),
                requests,
                operation.id().plus(call.from()),
                operation.holder(),
                operation.instantMillis(),
                call.mode(),
                operation.deadlineNanos(),
                ticket,
                maxReplyBytes);
        if (operation.holder() != 0 && !targets.isSingleNode()) {
            releaseStrays(request, call.node());
        }
        Awaited answer = await(replica, ticket != null, () -> lost(call, request, Outcome.unknown("it is silent")));
        replica.execute(request, outcome -> {
            topology.saw(outcome);
            if (!awaited.compareAndSet(answer, null)) {
                return;
            } else if (outcome instanceof Outcome.Unknown) {
                lost(call, request, outcome);
            } else {
                take(call, request, outcome);
            }
        });
    }

    /**
     * Reserves the replies so far and the next ones. Returns the largest reply that a call may bring, or 0 if it has to
     * wait. While memory is plenty it takes more than it knows to need, so that most replies are made only once.
     */
    private long reserve(CommandEffect.Execute call) {
        if (!(operation.requests().get(call.from()) instanceof Command)) {
            return CommandCoordination.FREE_BYTES;
        }
        long keptBytes = coordination.keptBytes();
        long wantedBytes = coordination.wantedBytes();
        long maxBytes = 0;
        if (!port.admission().replies().isHalfFull()
                && room.tryGrowTo(keptBytes + Math.max(wantedBytes, CommandCoordination.CALL_BYTES))) {
            maxBytes = room.bytes() - keptBytes;
        } else if (Math.max(keptBytes, wantedBytes) <= CommandCoordination.FREE_BYTES
                || room.tryGrowTo(keptBytes + wantedBytes)) {
            maxBytes = Math.max(wantedBytes, room.bytes() - keptBytes);
        }
        releaseIfAnswered();
        return maxBytes;
    }

    private void awaitRoom(long bytes) {
        CompletableFuture<Void> granted = room.growTo(bytes);
        awaitedRoom = granted;
        releaseIfAnswered();
        var _ = granted.whenComplete(
                (_, cancelled) -> port.timers().run(cancelled == null ? this::resume : this::endWithoutRoom, 0));
    }

    private void endWithoutRoom() {
        ended(() -> coordination.notSent(subject -> FailureMessages.overloaded(subject, "too many large replies")));
    }

    private void cancelWaitForRoom() {
        CompletableFuture<Void> granted = awaitedRoom;
        if (granted != null) {
            granted.cancel(false);
        }
    }

    /** Follows each growth of the room too, because the deadline may answer the operation on another thread. */
    private void releaseIfAnswered() {
        if (isAnswered) {
            cancelWaitForRoom();
            room.release();
        }
    }

    private void take(CommandEffect.Execute call, Requests.Execute request, Outcome<List<Execution>> outcome) {
        if (request.ticket() != null) {
            targets.homes().tickets().end(request.ticket());
        }
        if (outcome instanceof Outcome.Done<List<Execution>>(List<Execution> executions)) {
            confirm(call, request.requests().subList(0, executions.size()), executions);
        } else {
            ended(() -> failed(call, request, outcome));
        }
    }

    /** Replaces a lost answer by what the receipt of the call says. */
    private void lost(CommandEffect.Execute call, Requests.Execute request, Outcome<List<Execution>> unknown) {
        CallTicket ticket = request.ticket();
        if (ticket == null) {
            take(call, request, unknown);
            return;
        }
        PartitionId partition =
                targets.partitionOf(request.requests().getFirst().key());
        var _ = new ReceiptSearch(ticket, partition, operation.deadlineNanos(), targets.homes(), port)
                .start(targets.topology())
                .thenAccept(receipt -> {
                    isFromReceipt = true;
                    take(
                            call,
                            request,
                            switch (receipt.fate()) {
                                case ANSWERED -> executionsOf(receipt, request);
                                case CANCELLED ->
                                    Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, unknown.trouble()));
                                case UNKNOWN -> unknown;
                            });
                });
    }

    private static Outcome<List<Execution>> executionsOf(CallReceipt receipt, Requests.Execute request) {
        try {
            return Outcome.done(ReceiptReplies.executionsOf(receipt, request.requests()));
        } catch (MalformedException e) {
            return Outcome.unknown("its receipt cannot be read: " + e.getMessage());
        }
    }

    private List<CommandEffect> failed(
            CommandEffect.Execute call, Requests.Execute request, Outcome<List<Execution>> outcome) {
        if (!call.mode().epoch().isNone() && outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)) {
            PartitionId partition =
                    targets.partitionOf(request.requests().getFirst().key());
            if (refusal.reason() != Refusal.Reason.OVERLOADED && refusal.cause() == Refusal.Cause.NONE) {
                targets.homes().refresh(partition);
            }
        }
        return coordination.executed(call, outcome, port.clock().monotonicNanos());
    }

    /** Takes the answer to a call once it is known whether its epochs count. */
    private void confirm(CommandEffect.Execute call, List<? extends KeyRequest> ran, List<Execution> executions) {
        List<Use> uses = epochs.with(targets.usesOf(ran, call.mode().epoch()));
        Consumer<@Nullable String> taker = trouble -> {
            wasBatched = call.mode().isBatched();
            long nowNanos = port.clock().monotonicNanos();
            ended(() -> trouble == null
                    ? coordination.executed(call, Outcome.done(executions), nowNanos)
                    : coordination.unconfirmed(executions, trouble, nowNanos));
        };
        // A latch tells nothing about data, and the commit of a batch shows that no other home had run commands.
        if (!Iterables.any(ran, Command.class::isInstance)
                || (call.mode().isBatched() && Iterables.any(executions, Execution::hasWritten))) {
            taker.accept(null);
        } else {
            epochs.confirm(uses, taker);
        }
    }

    private void releaseStrays(Requests.Execute request, NodeId node) {
        strays.sent(request.holder(), request.requests(), node, targets::firstOf)
                .forEach((other, releases) -> {
                    Requests.Execute copy = new Requests.Execute(
                            request.placement(),
                            releases,
                            request.id(),
                            request.holder(),
                            0,
                            request.mode(),
                            request.deadlineNanos());
                    targets.topology().find(other).ifPresent(replica -> replica.execute(copy, _ -> {}));
                });
    }

    private void supply(CommandEffect.SupplyHome call) {
        targets.homes()
                .supply(
                        call.partition(),
                        call.epoch(),
                        hasSucceeded -> ended(() -> coordination.supplied(
                                call, hasSucceeded, port.clock().monotonicNanos())));
    }

    private void catchUp(CommandEffect.CatchUp call) {
        ReplicaClient replica = targets.topology().replica(call.node());
        beginCatchUp(
                replica,
                call.key(),
                topology -> KeyCatchUp.of(call.key(), call.requestId(), operation, replica, topology, port)
                        .thenApply(end -> new CatchUpEnd(
                                end.isCopied(), () -> coordination.caughtUp(call.node(), end.earlier()))));
    }

    /** Below a quorum a write goes on after a failed catch-up too, so no hedge may overtake the first attempt. */
    private void catchUpExpiry(CommandEffect.CatchUpExpiry call) {
        ReplicaClient replica = targets.topology().replica(call.node());
        beginCatchUp(
                replica,
                call.key(),
                topology -> ExpiryCatchUp.of(
                                call.key(),
                                operation.level(),
                                false,
                                operation.deadlineNanos(),
                                replica,
                                topology,
                                port)
                        .thenApply(mayGoOn -> new CatchUpEnd(
                                mayGoOn && topology.needsQuorum(operation.level()),
                                () -> coordination.expiryCaughtUp(
                                        call.node(), mayGoOn, port.clock().monotonicNanos()))));
    }

    private void beginCatchUp(ReplicaClient replica, Key key, Function<Topology, CompletionStage<CatchUpEnd>> attempt) {
        Awaited call = await(replica, this::proceed);
        catchingUp = new RunningCatchUp(call, key, call.sentNanos, attempt);
        var _ = attempt.apply(targets.topology()).thenAccept(end -> answered(call, end.event));
    }

    /**
     * A catch-up may wait for a replica that has failed, although another one has become usable since. So further
     * attempts run beside it, ever more seldom, and count if they succeed.
     */
    private void hedgeCatchUp(long nowNanos) {
        RunningCatchUp last = catchingUp;
        if (last == null
                || nowNanos - last.triedNanos <= Math.max(OVERDUE_NANOS, last.triedNanos - last.call.sentNanos)
                || !last.call.equals(awaited.get())) {
            return;
        }
        Topology newest = Objects.requireNonNull(port.topology().get());
        if (!Iterables.all(newest.ranked(newest.partitionOf(last.key), operation.level()), ReplicaClient::responds)) {
            catchingUp = new RunningCatchUp(last.call, last.key, nowNanos, last.attempt);
            var _ = last.attempt.apply(newest).thenAccept(end -> {
                if (end.hasSucceeded) {
                    answered(last.call, end.event);
                }
            });
        }
    }

    private void pause(long nanos) {
        if (port.admission().isClosed() || result.isCancelled()) {
            ended(() -> coordination.notSent(FailureMessages::stopping));
        } else {
            port.timers().run(this::resume, nanos);
        }
    }

    private void resume() {
        targets = targets.under(Objects.requireNonNull(port.topology().get()));
        ended(this::proceed);
    }

    private SpreadRequest requestOf(int index, Execution execution) {
        return new SpreadRequest(
                new StampedWrite(Objects.requireNonNull(execution.delta()), 0, false),
                operation.level(),
                execution.requestId(),
                operation.deadlineNanos(),
                SpreadRequest.OnFailure.RESEND,
                () -> CommandCoordination.subjectOf(operation.requests().get(index)));
    }

    private void spread(CommandEffect.Spread change) {
        if (wasBatched) {
            Execution execution = change.execution();
            var _ = new BeyondBatch(
                            targets.under(Objects.requireNonNull(port.topology().get())),
                            operation.deadlineNanos(),
                            this)
                    .send(
                            List.of(new PackedWrites.Write(
                                    Objects.requireNonNull(execution.delta()), execution.requestId())),
                            !isFromReceipt)
                    .thenAccept(copies -> ended(() -> coordination.spread(change, copies)));
            return;
        }
        new PendingSpread(
                        requestOf(change.index(), change.execution()),
                        targets.topology(),
                        this,
                        copies -> ended(() -> coordination.spread(
                                change, copies.map(each -> each.replicas().size()))))
                .startDurable(change.origin(), change.execution().fence());
    }

    private void spread(CommandEffect.SpreadAll all) {
        CommandEffect.Spread first = all.changes().getFirst();
        List<PackedWrites.Write> writes = new ArrayList<>(all.changes().size());
        long fence = 0;
        for (CommandEffect.Spread change : all.changes()) {
            Execution execution = change.execution();
            writes.add(new PackedWrites.Write(Objects.requireNonNull(execution.delta()), execution.requestId()));
            fence = Math.max(fence, execution.fence());
        }
        new PackedSpread(
                        PackedWrites.joining(writes),
                        operation.level(),
                        operation.deadlineNanos(),
                        () -> "The command",
                        this)
                .start(
                        targets.topology(),
                        first.origin(),
                        fence,
                        PackedSpread.Holder.NONE,
                        copies -> ended(() -> coordination.spread(all, copies)));
    }
}
