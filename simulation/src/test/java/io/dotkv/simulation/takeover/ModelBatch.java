package io.dotkv.simulation.takeover;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.CommandBatch;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A batch that a storage holds. */
final class ModelBatch {
    /** Completes with true when the batch is applied, and with false when it is gone without that. */
    final CompletableFuture<Boolean> decided = new CompletableFuture<>();

    CompletableFuture<Boolean> gone = new CompletableFuture<>();
    final List<Ledger.Run> runs;
    final boolean isOwn;
    CommandBatch batch;
    boolean isAppliedDurably;
    long sinceNanos;

    ModelBatch(CommandBatch batch, boolean isOwn, ModelProcess holder) {
        this.batch = batch;
        this.isOwn = isOwn;
        this.sinceNanos = holder.monotonicNanos();
        this.runs = batch.writes().stream()
                .map(write -> holder.world.ledger.run(
                        (int) write.delta().events().getFirst().counter()))
                .toList();
    }

    boolean isTentative() {
        return isOwn && !decided.isDone();
    }

    boolean isOutdated() {
        return gone.isDone() && !decided.isDone();
    }

    boolean uses(PartitionId partition) {
        return batch.header().terms().containsKey(partition);
    }

    boolean writesAny(List<Ledger.Cell> cells) {
        return Iterables.any(runs, run -> !Collections.disjoint(run.saw().cells(), cells));
    }
}
