package io.dotkv.replication.command;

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
import java.util.function.Consumer;

/**
 * Carries out a {@link CommitCommands} of {@linkplain CommitMode#ATOMIC atomic} writes. The replica that has staged the
 * writes commits them in one batch, and each other replica gets them in one call. The committing replica makes reads,
 * writes and pulls of the changed rows wait until it is told that a second replica has them. Pulls and read repairs
 * could otherwise copy only some of the writes, and the rest would be lost if the committing replica lost its disk.
 *
 * <p>The commit is sent again only after a refusal, and never after a lost answer. So no earlier call can still commit
 * the writes after a later call has reported them as not applied.
 */
final class AtomicCommit extends RunningCoordination<Runnable> {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String SUBJECT = "The script or transaction";

    private final CommitCommands commit;
    private final List<StagedWrites.Write> writes;
    private final StagedWrites.Write first;
    private final PackedSpread spread;
    private final TopologyTargets targets;
    private final long heldUntilNanos;
    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Result<Integer>> result = new CompletableFuture<>();

    private AtomicCommit(CommitCommands commit, RequestPorts port, TopologyTargets targets) {
        super("coordinate commit", port);
        long nowNanos = port.clock().monotonicNanos();
        this.commit = commit;
        this.targets = targets;
        this.writes = commit.staged().all();
        this.first = writes.getFirst();
        this.heldUntilNanos = nowNanos + Math.min(HeldRequest.LONGEST_NANOS, (commit.deadlineNanos() - nowNanos) / 2);
        this.spread = new PackedSpread(
                PackedWrites.joining(Lists.transform(writes, write -> new PackedWrites.Write(write.delta(), ""))),
                commit.epochs().common(),
                commit.level(),
                commit.deadlineNanos(),
                () -> SUBJECT,
                this);
    }

    static CompletionStage<Result<Integer>> start(CommitCommands commit, RequestPorts port, TopologyTargets targets) {
        if (!port.admission().enterFollowUp(0)) {
            return Result.refused(FailureMessages.stopping(SUBJECT));
        }
        AtomicCommit pending = new AtomicCommit(commit, port, targets);
        pending.decide(() -> List.of(pending::confirm), commit.deadlineNanos());
        return pending.result;
    }

    @Override
    protected void carryOut(Runnable step) {
        step.run();
    }

    /** A home that was replaced must not commit, because the next home would get the writes too late. */
    private void confirm() {
        targets.homes().confirm(commit.epochs().uses(), commit.deadlineNanos() - PAUSE_NANOS, verdict -> {
            switch (verdict) {
                case COUNTS -> ask();
                case ENDED -> {
                    commit.epochs().broken();
                    answer(new Result.NotApplied<>(undone("is no longer the home")));
                }
                case UNKNOWN -> answer(new Result.NotApplied<>(undone("too few replicas have confirmed as the home")));
            }
        });
    }

    /**
     * Asks for the commit, unless too few replicas are reachable. In that case it is better to let the writes be
     * undone: after a commit, their keys would accept no further writes until a second replica has the committed ones.
     */
    private void ask() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        Failure tooFew = targets.under(topology)
                .tooFew(topology.partitionOf(first.command().key()), first.command());
        ReplicaClient origin =
                topology.find(first.origin()).filter(ReplicaClient::isReachable).orElse(null);
        if (tooFew != null || origin == null) {
            askAgainOr(tooFew != null ? tooFew : undone("cannot be reached"));
            return;
        }
        HomeCall.Commit call = new HomeCall.Commit(
                topology.placement(),
                commit.holder(),
                ProgramId.of(first.delta()),
                writes.size(),
                spread.needsSecondReplica(topology),
                spread.epoch(),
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
                answer(new Result.NotApplied<>(undone("has restarted, or has waited too long for its end")));
            case Outcome.Refused<Verdict>(Refusal refusal) ->
                askAgainOr(FailureMessages.refused(SUBJECT, origin.node(), refusal));
            case Outcome.Unknown<Verdict> _ ->
                answer(unknown(Failure.Reason.LEVEL_LOST, origin.node() + ": " + outcome.trouble()));
        }
    }

    private void committed(long fence, ReplicaClient origin, Topology topology) {
        if (topology.all().size() == 1) {
            answer(new Result.Done<>(1));
            return;
        }
        spread.start(
                topology,
                origin.node(),
                fence,
                spread.needsSecondReplica(topology)
                        ? new HoldingHome(origin, topology.placement())
                        : PackedSpread.Holder.NONE,
                copies -> targets.homes()
                        .confirmWrite(
                                copies, commit.epochs().uses(), commit.deadlineNanos(), () -> SUBJECT, this::answer));
    }

    private final class HoldingHome implements PackedSpread.Holder {
        private final ReplicaClient home;
        private final long placement;

        HoldingHome(ReplicaClient home, long placement) {
            this.home = home;
            this.placement = placement;
        }

        @Override
        public void replicated() {
            home.callHome(
                    new HomeCall.Replicated(placement, ProgramId.of(first.delta()), commit.deadlineNanos()), _ -> {});
        }

        @Override
        public void beforeSplit(Consumer<Boolean> taker) {
            if (spread.epoch().isNone()) {
                taker.accept(true);
            } else {
                home.callHome(
                        new HomeCall.Decide(
                                placement, ProgramId.of(first.delta()), HomeCall.Decision.KEEP, commit.deadlineNanos()),
                        isFinal -> taker.accept(isFinal.equals(Outcome.done(true))));
            }
        }
    }

    private void askAgainOr(Failure otherwise) {
        if (port.admission().isClosed() || port.clock().monotonicNanos() - heldUntilNanos >= 0) {
            answer(new Result.NotApplied<>(otherwise));
        } else {
            port.timers().run(this::confirm, PAUSE_NANOS);
        }
    }

    private Failure undone(String why) {
        return new Failure(
                Failure.Reason.REFUSED_BY_REPLICAS,
                SUBJECT + " was not done: its writes were at node " + first.origin() + ", which " + why + ".");
    }

    private static Result<Integer> unknown(Failure.Reason reason, String why) {
        return new Result.Unknown<>(new Failure(
                reason, SUBJECT + " has an unknown outcome (" + why + "). It takes effect as a whole, or not at all."));
    }

    @Override
    protected void ring() {
        answer(unknown(Failure.Reason.DEADLINE, "too few replicas had confirmed it at its deadline"));
    }

    private void answer(Result<Integer> outcome) {
        if (isAnswered.compareAndSet(false, true)) {
            reply(result, outcome, 0);
        }
    }
}
