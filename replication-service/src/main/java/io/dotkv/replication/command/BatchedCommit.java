package io.dotkv.replication.command;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.commit.ReceiptSearch;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has a home commit the writes that a program has made there, as one batch. If the answer is lost, the receipt of the
 * call tells whether it has. A program whose writes were undone can run again.
 */
final class BatchedCommit extends RunningCoordination<Runnable> {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ProgramCommit program;
    private final CommitCommands commit;
    private final List<StagedWrites.Write> writes;
    private final SortedMap<PartitionId, HomeEpoch> epochs;
    private final NodeId origin;
    private final Homes homes;

    /** Until when the commit waits for replicas that cannot be reached. */
    private final long heldUntilNanos;

    /** Until when a home that refuses is asked again. The rest of the time is for the last answer. */
    private final long askedUntilNanos;
    /** The ticket of the call whose answer is awaited. */
    private final AtomicReference<@Nullable CallTicket> awaited = new AtomicReference<>();

    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Result<Integer>> result = new CompletableFuture<>();

    private BatchedCommit(
            ProgramCommit program,
            List<StagedWrites.Write> writes,
            SortedMap<PartitionId, HomeEpoch> epochs,
            RequestPorts port) {
        super("coordinate commit", port);
        long nowNanos = port.clock().monotonicNanos();
        this.program = program;
        this.commit = program.request();
        this.writes = writes;
        this.epochs = epochs;
        this.origin = writes.getFirst().origin();
        this.homes = program.targets().homes();
        this.heldUntilNanos = nowNanos + (commit.deadlineNanos() - nowNanos) / 2;
        this.askedUntilNanos = nowNanos + (commit.deadlineNanos() - nowNanos) / 10 * 9;
    }

    /** @param epochs those of the partitions that the batch is to cover */
    static CompletionStage<Result<Integer>> start(
            ProgramCommit program,
            List<StagedWrites.Write> writes,
            SortedMap<PartitionId, HomeEpoch> epochs,
            RequestPorts port) {
        if (!port.admission().enterFollowUp(0)) {
            return Result.refused(FailureMessages.stopping(ProgramCommit.SUBJECT));
        }
        BatchedCommit pending = new BatchedCommit(program, writes, epochs, port);
        pending.decide(() -> List.of(pending::confirm), pending.nextLookNanos());
        return pending.result;
    }

    @Override
    protected void carryOut(Runnable step) {
        step.run();
    }

    private void confirm() {
        homes.confirm(program.requiredFor(writes), commit.deadlineNanos() - PAUSE_NANOS, verdict -> {
            switch (verdict) {
                case COUNTS -> ask();
                case ENDED -> undone();
                case UNKNOWN -> answer(new Result.NotApplied<>(ProgramCommit.undone(verdict.trouble())));
            }
        });
    }

    private void ask() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        if (program.lacksDeltas(topology)) {
            undone();
            return;
        }
        Failure obstacle = program.begin(writes, topology);
        if (obstacle != null) {
            askAgainOr(obstacle, heldUntilNanos);
            return;
        }
        CallTicket ticket = program.targets().needsTicket(origin)
                ? homes.tickets().next(topology, epochs.firstEntry().getValue())
                : null;
        List<CallReceipt> receipts = Stream.concat(
                        commit.receipts().stream().map(ProgramTicket.Answered::receipt),
                        Stream.ofNullable(ticket).map(own -> CallReceipt.answered(own, Bytes.EMPTY)))
                .toList();
        awaited.set(ticket);
        topology.replica(origin)
                .callHome(
                        new BatchCall.CommitProgram(
                                topology.placement(),
                                commit.holder(),
                                ProgramId.of(writes.getFirst().delta()),
                                program.writesOf(writes),
                                epochs,
                                receipts,
                                commit.deadlineNanos()),
                        outcome -> {
                            if (ticket != null && outcome instanceof Outcome.Unknown) {
                                findReceipt(ticket);
                            } else if (awaited.compareAndSet(ticket, null)) {
                                homes.tickets().end(ticket);
                                answered(outcome);
                            }
                        });
    }

    private void findReceipt(CallTicket ticket) {
        if (awaited.compareAndSet(ticket, null)) {
            var _ = new ReceiptSearch(ticket, epochs.firstKey(), commit.deadlineNanos(), homes, port)
                    .start(program.targets().topology())
                    .thenAccept(receipt -> {
                        homes.tickets().end(ticket);
                        answered(
                                receipt.fate() == CallReceipt.Fate.UNKNOWN
                                        ? Outcome.unknown("no answer")
                                        : Outcome.done(receipt.fate() == CallReceipt.Fate.ANSWERED));
                    });
        }
    }

    private void answered(Outcome<Boolean> outcome) {
        switch (outcome) {
            case Outcome.Done<Boolean>(Boolean isCommitted) when isCommitted -> committed();
            case Outcome.Done<Boolean> _ -> undone();
            case Outcome.Refused<Boolean>(Refusal refusal) ->
                askAgainOr(FailureMessages.refused(ProgramCommit.SUBJECT, origin, refusal), askedUntilNanos);
            case Outcome.Unknown<Boolean> _ ->
                answer(program.unknown(Failure.Reason.LEVEL_LOST, origin + ": " + outcome.trouble()));
        }
    }

    /** The batch has confirmed the epochs of its own partitions. */
    private void committed() {
        if (isAnswered.get()) {
            return;
        }
        List<ProgramEpochs.Use> others = commit.epochs().uses().stream()
                .filter(use -> !use.epoch().equals(epochs.get(use.partition())))
                .toList();
        var _ = new BeyondBatch(
                        program.targets()
                                .under(Objects.requireNonNull(port.topology().get())),
                        commit.deadlineNanos(),
                        this)
                .send(
                        Lists.transform(writes, write -> new PackedWrites.Write(write.delta(), "")),
                        !commit.staged().hasSpilled())
                .thenAccept(copies -> homes.confirmWrite(
                        copies, others, commit.deadlineNanos(), () -> ProgramCommit.SUBJECT, this::answer));
    }

    private void undone() {
        program.epochEnded();
        answer(new Result.NotApplied<>(
                ProgramCommit.undone("its writes at node " + origin + " were undone after a fault")));
    }

    private void askAgainOr(Failure otherwise, long untilNanos) {
        if (port.admission().isClosed() || port.clock().monotonicNanos() - untilNanos >= 0) {
            answer(new Result.NotApplied<>(otherwise));
        } else {
            homes.refresh(epochs.firstKey());
            port.timers().run(this::confirm, PAUSE_NANOS);
        }
    }

    private long nextLookNanos() {
        long nowNanos = port.clock().monotonicNanos();
        return nowNanos + Math.min(LOOK_NANOS, commit.deadlineNanos() - nowNanos);
    }

    @Override
    protected void ring() {
        if (isAnswered.get() || port.clock().monotonicNanos() - commit.deadlineNanos() >= 0) {
            answer(program.unknown(Failure.Reason.DEADLINE, "too few replicas had confirmed it at its deadline"));
            return;
        }
        CallTicket ticket = awaited.get();
        ReplicaClient home = homes.usable(Objects.requireNonNull(port.topology().get()), epochs.firstKey());
        if (ticket != null && home != null && !home.node().equals(origin)) {
            findReceipt(ticket);
        }
        decide(List::of, nextLookNanos());
    }

    private void answer(Result<Integer> outcome) {
        if (isAnswered.compareAndSet(false, true)) {
            reply(result, outcome, 0);
        }
    }
}
