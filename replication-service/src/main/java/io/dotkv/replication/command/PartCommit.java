package io.dotkv.replication.command;

import static io.dotkv.replication.command.ProgramCommit.SUBJECT;
import static io.dotkv.replication.command.ProgramCommit.undone;

import com.google.common.collect.Lists;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.coordinate.PackedSpread;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.Verdict;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Commits the writes that a program has made at one node without an epoch. The replica that has staged them commits
 * them at once. If all have the same replicas, each other replica gets them in one call, and the committing replica
 * makes reads, writes and pulls of the changed rows wait until it is told that a second replica has them. Pulls and
 * read repairs could otherwise copy only some of the writes, and the rest would be lost if the committing replica lost
 * its disk.
 *
 * <p>The commit is sent again only after a refusal, and never after a lost answer. So no earlier call can still commit
 * the writes after a later call has reported them as not applied.
 */
final class PartCommit extends RunningCoordination<Runnable> {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ProgramCommit program;

    private final CommitCommands commit;
    private final List<StagedWrites.Write> writes;
    private final StagedWrites.Write first;
    private final PackedSpread spread;
    private final TopologyTargets targets;
    private final long heldUntilNanos;
    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Result<Integer>> result = new CompletableFuture<>();

    private PartCommit(ProgramCommit program, List<StagedWrites.Write> writes, RequestPorts port) {
        super("coordinate commit", port);
        long nowNanos = port.clock().monotonicNanos();
        this.program = program;
        this.commit = program.request();
        this.targets = program.targets();
        this.writes = writes;
        this.first = writes.getFirst();
        this.heldUntilNanos = nowNanos + Math.min(HeldRequest.LONGEST_NANOS, (commit.deadlineNanos() - nowNanos) / 2);
        this.spread = new PackedSpread(
                PackedWrites.joining(Lists.transform(writes, write -> new PackedWrites.Write(write.delta(), ""))),
                commit.level(),
                commit.deadlineNanos(),
                () -> SUBJECT,
                this);
    }

    static CompletionStage<Result<Integer>> start(
            ProgramCommit program, List<StagedWrites.Write> writes, RequestPorts port) {
        if (!port.admission().enterFollowUp(0)) {
            return Result.refused(FailureMessages.stopping(SUBJECT));
        }
        PartCommit pending = new PartCommit(program, writes, port);
        pending.decide(() -> List.of(pending::confirm), pending.commit.deadlineNanos());
        return pending.result;
    }

    @Override
    protected void carryOut(Runnable step) {
        step.run();
    }

    /** A home that was replaced must not commit, because the next home would get the writes too late. */
    private void confirm() {
        targets.homes().confirm(program.requiredFor(writes), commit.deadlineNanos() - PAUSE_NANOS, verdict -> {
            switch (verdict) {
                case COUNTS -> ask();
                case ENDED -> {
                    program.epochEnded();
                    answer(new Result.NotApplied<>(undone("a node at which it has run is no longer the home")));
                }
                case UNKNOWN -> answer(new Result.NotApplied<>(undone("too few replicas have confirmed its home")));
            }
        });
    }

    private void ask() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        if (program.lacksDeltas(topology)) {
            program.epochEnded();
            answer(new Result.NotApplied<>(undone("its keys have got further replicas")));
            return;
        }
        Failure obstacle = program.begin(writes, topology);
        if (obstacle != null) {
            askAgainOr(obstacle);
            return;
        }
        ReplicaClient origin = topology.replica(first.origin());
        HomeCall.Commit call = new HomeCall.Commit(
                topology.placement(),
                commit.holder(),
                ProgramId.of(first.delta()),
                program.writesOf(writes),
                spread.needsSecondReplica(topology),
                commit.deadlineNanos());
        origin.callHome(call, outcome -> {
            topology.saw(outcome);
            try (var _ = span.enter()) {
                answered(outcome, origin, topology);
            }
        });
    }

    private void answered(Outcome<Verdict> outcome, ReplicaClient origin, Topology topology) {
        switch (outcome) {
            case Outcome.Done<Verdict>(Verdict.Committed(long fence)) -> committed(fence, origin, topology);
            case Outcome.Done<Verdict> _ ->
                answer(new Result.NotApplied<>(undone("its writes were at node " + origin.node()
                        + ", which has restarted, or has waited too long for its end")));
            case Outcome.Refused<Verdict>(Refusal refusal) ->
                askAgainOr(FailureMessages.refused(SUBJECT, origin.node(), refusal));
            case Outcome.Unknown<Verdict> _ ->
                answer(program.unknown(Failure.Reason.LEVEL_LOST, origin.node() + ": " + outcome.trouble()));
        }
    }

    private void committed(long fence, ReplicaClient origin, Topology topology) {
        if (topology.all().size() == 1 || commit.staged().hasSpilled()) {
            answer(new Result.Done<>(1));
            return;
        }
        spread.start(
                topology,
                origin.node(),
                fence,
                spread.needsSecondReplica(topology)
                        ? () -> origin.callHome(
                                new HomeCall.Replicated(
                                        topology.placement(), ProgramId.of(first.delta()), commit.deadlineNanos()),
                                _ -> {})
                        : PackedSpread.Holder.NONE,
                copies -> targets.homes()
                        .confirmWrite(
                                copies, commit.epochs().uses(), commit.deadlineNanos(), () -> SUBJECT, this::answer));
    }

    private void askAgainOr(Failure otherwise) {
        if (port.admission().isClosed() || port.clock().monotonicNanos() - heldUntilNanos >= 0) {
            answer(new Result.NotApplied<>(otherwise));
        } else {
            port.timers().run(this::confirm, PAUSE_NANOS);
        }
    }

    @Override
    protected void ring() {
        answer(program.unknown(Failure.Reason.DEADLINE, "too few replicas had confirmed it at its deadline"));
    }

    private void answer(Result<Integer> outcome) {
        if (isAnswered.compareAndSet(false, true)) {
            reply(result, outcome, 0);
        }
    }
}
