package io.dotkv.replication.strict;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.replication.strict.paxos.ProposerRoute;
import io.dotkv.replication.strict.paxos.StrictCall;
import io.dotkv.replication.strict.paxos.TransactionCoordination;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The shell of a {@link TransactionCoordination}.
 *
 * <p>The request is done with its answer, and does not wait for its remaining calls. Otherwise a replica that hangs
 * would keep the memory for the groups of all answered requests taken.
 *
 * <p>Receipts age at the proposer while this machine sleeps, so a write could outlast its receipt and be applied again.
 * A step of the wall clock does not tell the length of a sleep, because the clock may also have been set back. So a
 * write is not proposed after a step in either direction.
 */
final class PendingTransaction extends RunningCoordination<TransactionCoordination.Effect> {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final StrictCall call;
    private final TransactionCoordination core;
    private final CompletableFuture<Result<Chosen>> result = new CompletableFuture<>();
    private final long skippedNanos;
    private final long startedMillis;
    private final long startedNanos;

    /** For the rows that replicas answer with. It ends with the answer. */
    private final MemoryAccount.Reservation room;

    PendingTransaction(StrictCall call, PartitionId partition, ProposerRoute route, RequestPorts port) {
        super("coordinate transaction", port);
        this.call = call;
        this.room = port.admission().replies().new Reservation();
        this.skippedNanos = port.clock().skippedNanos();
        this.startedMillis = port.clock().wallMillis();
        this.startedNanos = port.clock().monotonicNanos();
        this.core = new TransactionCoordination(call, partition, route, startedNanos);
        span.set("dotkv.partition", partition.number());
    }

    /** Starts a transaction that was admitted. If the stage is cancelled, no further attempt begins. */
    CompletionStage<Result<Chosen>> start() {
        var _ = result.whenComplete((_, cancelled) -> {
            if (cancelled != null) {
                decide(core::expired);
            }
        });
        decide(
                this::attempt,
                alarmIn(call.transaction().isRead() ? port.settings().timing().hedgeNanos() : LOOK_NANOS));
        return result;
    }

    private List<TransactionCoordination.Effect> attempt() {
        long nowNanos = port.clock().monotonicNanos();
        return nowNanos - proposalDeadlineNanos() >= 0
                ? core.expired()
                : core.attempt(Objects.requireNonNull(port.topology().get()), nowNanos);
    }

    private long proposalDeadlineNanos() {
        return !call.transaction().isRead() && hasClockStepped() ? startedNanos : call.deadlineNanos();
    }

    /** The readings of wall time enclose those of monotonic time, so a thread that is held up finds no step back. */
    private boolean hasClockStepped() {
        long awakeNanos = port.clock().monotonicNanos() - startedNanos;
        long wallNanos = TimeUnit.MILLISECONDS.toNanos(port.clock().wallMillis() - startedMillis);
        return awakeNanos - wallNanos > STEP_NANOS || port.clock().skippedNanos() - skippedNanos > STEP_NANOS;
    }

    private PaxosCall countingSleeps(PaxosCall sent) {
        return sent.step() instanceof PaxosCall.Propose
                ? new PaxosCall(sent.placement(), sent.key(), sent.ballot(), sent.step(), proposalDeadlineNanos())
                : sent;
    }

    @Override
    protected void ring() {
        decide(() -> core.tick(port.clock().monotonicNanos()), alarmIn(LOOK_NANOS));
    }

    private long alarmIn(long nanos) {
        long nowNanos = port.clock().monotonicNanos();
        return nowNanos + Math.min(nanos, call.deadlineNanos() - nowNanos);
    }

    @Override
    protected void carryOut(TransactionCoordination.Effect effect) {
        switch (effect) {
            case TransactionCoordination.Send send ->
                send.replica().paxos(countingSleeps(send.call()), outcome -> answered(send, outcome));
            case TransactionCoordination.Pause(long nanos) -> port.timers().run(() -> decide(this::attempt), nanos);
            case TransactionCoordination.AwaitRoom(long bytes) -> awaitRoom(bytes);
            case TransactionCoordination.Answer(Result<Chosen> answer) -> {
                reply(result, answer, call.transaction().sizeBytes());
                room.release();
            }
        }
    }

    /** Reserves an eighth more, because the row may grow until the next attempt. */
    private void awaitRoom(long bytes) {
        CompletableFuture<Void> granted = room.growTo(bytes + bytes / 8);
        var _ = granted.thenRun(() -> port.timers().run(() -> decide(this::attempt), 0));
        var _ = result.whenComplete((_, _) -> {
            granted.cancel(false);
            room.release();
        });
    }

    private void answered(TransactionCoordination.Send send, Outcome<PaxosReply> outcome) {
        if (!(outcome instanceof Outcome.Done) && send.call().step() instanceof PaxosCall.Accept) {
            port.unconfirmed(send.replica());
        }
        long bytes = heldBytes(outcome);
        decide(() -> bytes <= ByteBudget.SMALL_BYTES || !core.awaits(send) || room.tryGrowTo(bytes)
                ? core.answered(send, outcome)
                : core.lacksRoom(send, outcome, bytes));
    }

    /** An attempt holds the rows of a majority that are as large as this one, and a decoded copy. */
    private static long heldBytes(Outcome<PaxosReply> outcome) {
        return outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)
                ? 3 * Leaf.sizeBytes(reply.row().leaves())
                : 0;
    }
}
