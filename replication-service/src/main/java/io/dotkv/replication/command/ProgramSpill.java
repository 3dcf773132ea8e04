package io.dotkv.replication.command;

import io.dotkv.storage.api.BatchCall;
import java.util.List;
import io.dotkv.replication.api.StagedWrites;
import java.util.function.BooleanSupplier;
import io.dotkv.kernel.Feature;
import io.dotkv.storage.api.Outcome;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.route.ReplicaClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.replication.api.ProgramEpochs;

/** Carries out a {@link SpillCommands}. */
record ProgramSpill(SpillCommands request, TopologyTargets targets) {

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
                        request.epochs(), targets, () -> topology.isAlone(topology.partitionOf(first.delta().key())))) {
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
                    if (outcome instanceof Outcome.Done<Boolean>(Boolean isSpilled)) {
                        result.complete(new Result.Done<>(isSpilled));
                    } else {
                        request.epochs().broken();
                        result.complete(new Result.NotApplied<>(
                                ProgramCommit.undone("node " + first.origin() + " has not kept its writes")));
                    }
                });
        return result;
    }
}
