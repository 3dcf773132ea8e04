package io.dotkv.replication.command;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.commit.SegmentCopy;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Carries out a {@link SpillCommands}, and copies the new segment to the other replicas. So neither the commit nor a
 * takeover has much left to copy, and the program learns early of a replica without room.
 */
record ProgramSpill(SpillCommands request, TopologyTargets targets, RequestPorts port) {
    private static final long COPY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Whether a program can commit without the deltas of its writes. A batch must be enough for its level, or no other
     * replica must need them.
     *
     * @param isAlone tells whether the partitions of its writes have one replica
     */
    static boolean needsNoDeltas(ProgramEpochs epochs, TopologyTargets targets, BooleanSupplier isAlone) {
        return epochs.uses().isEmpty()
                ? isAlone.getAsBoolean()
                : epochs.uses().stream().noneMatch(use -> targets.needsMoreThanBatch(use.partition()));
    }

    CompletionStage<Result<Boolean>> start() {
        StagedWrites staged = request.staged();
        List<StagedWrites.Write> writes = staged.all();
        StagedWrites.Write first = writes.getFirst();
        Topology topology = targets.topology();
        ReplicaClient home = topology.find(first.origin()).orElse(null);
        if (home == null
                || !topology.supports(Feature.SEGMENTS)
                || !needsNoDeltas(
                        request.epochs(),
                        targets,
                        () -> topology.isAlone(
                                topology.partitionOf(first.delta().key())))) {
            return Result.done(false);
        }
        CompletableFuture<Result<Boolean>> result = new CompletableFuture<>();
        home.callHome(
                new BatchCall.SpillProgram(
                        request.holder(),
                        ProgramId.of(first.delta()),
                        writes.size() + staged.spilledWrites(),
                        !request.epochs().uses().isEmpty(),
                        request.deadlineNanos()),
                outcome -> {
                    if (outcome instanceof Outcome.Done<BatchCall.Spilled>(BatchCall.Spilled spilled)) {
                        var _ = share(spilled, home).thenAccept(goesOn -> result.complete(new Result.Done<>(goesOn)));
                    } else {
                        request.epochs().broken();
                        result.complete(new Result.NotApplied<>(
                                ProgramCommit.undone("node " + first.origin() + " has not kept its writes")));
                    }
                });
        return result;
    }

    /** Tells whether all replicas have had room. */
    private CompletionStage<Boolean> share(BatchCall.Spilled spilled, ReplicaClient home) {
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(spilled.segments() > 0);
        if (spilled.segments() > 0) {
            request.staged().spilled();
        }
        BatchId batch = spilled.batch();
        if (batch == null) {
            return all;
        }
        Set<ReplicaClient> replicas = new LinkedHashSet<>();
        request.epochs()
                .uses()
                .forEach(use -> replicas.addAll(targets.topology().ranked(use.partition(), request.level())));
        for (ReplicaClient replica : replicas) {
            if (!replica.equals(home) && replica.responds() && !request.staged().isLeftBehind(replica.node())) {
                SegmentCopy copy = new SegmentCopy(
                        batch, spilled.segments(), home.storage(), replica.storage(), false, port.clock());
                all = all.thenCombine(hasRoom(copy, replica.node()), Boolean::logicalAnd);
            }
        }
        return all;
    }

    private CompletionStage<Boolean> hasRoom(SegmentCopy copy, NodeId replica) {
        CompletableFuture<Outcome<Boolean>> copied = new CompletableFuture<>();
        port.timers().run(() -> copied.complete(Outcome.unknown("it is slow")), COPY_NANOS);
        var _ = copy.start().thenAccept(copied::complete);
        return copied.thenApply(outcome -> {
            if (!(outcome instanceof Outcome.Done)) {
                request.staged().leaveBehind(replica);
            }
            return !(outcome instanceof Outcome.Refused<Boolean>(Refusal refusal)
                    && refusal.cause() == Refusal.Cause.STORAGE_FULL);
        });
    }
}
