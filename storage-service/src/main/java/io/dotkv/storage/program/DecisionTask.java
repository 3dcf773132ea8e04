package io.dotkv.storage.program;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.Decision;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The task that carries out the decision on a tentative program, at all shards. A batch that changes the rows also
 * empties the program's record. The events stay in the clock in any case. If the task is refused or fails, the storage
 * writes no more, and its next process decides again.
 *
 * @param onKept runs on the thread of the task if the program is to become final. That is also the case if it is to be
 *     undone, but its rows are not as it has left them
 * @param isGone completes with true when the record is emptied
 */
record DecisionTask(
        ProgramRecords.Stored record,
        HomeCall.Decide call,
        Function<Key, Optional<Replica>> replicaOf,
        Function<Replica, Shard> shardOf,
        Runnable onKept,
        CompletableFuture<Boolean> isGone)
        implements Task {
    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public @Nullable Replica stage() {
        SequencedMap<Key, Delta> changes = record.program().writes().byRow();
        Replica first = changes.sequencedKeySet().stream()
                .flatMap(key -> usable(key).stream())
                .findFirst()
                .orElse(null);
        if (first != null && call.decision() == Decision.ADOPT) {
            changes.forEach((key, change) -> usable(key).ifPresent(replica -> adopt(replica, change)));
        } else if (first != null
                && call.decision() == Decision.UNDO
                && changes.sequencedValues().stream().allMatch(this::mayUndo)) {
            record.program()
                    .before()
                    .forEach((key, row) -> usable(key).ifPresent(replica -> {
                        replica.rollback().undo(key, row);
                        shardOf.apply(replica).alsoChanged(replica);
                    }));
        } else {
            onKept.run();
            isGone.complete(false);
            return null;
        }
        shardOf.apply(first).alsoPut(record.key(), new byte[0]);
        return first;
    }

    private Optional<Replica> usable(Key row) {
        return replicaOf.apply(row).filter(replica -> !replica.isAbandoned());
    }

    private boolean mayUndo(Delta change) {
        Row before = record.program().before().get(change.key());
        return before != null
                && usable(change.key())
                        .filter(replica -> replica.placement()
                                        <= record.program().placement()
                                && change.events().stream().allMatch(replica::has)
                                && replica.rollback().mayRestore(change.key(), before, DotSet.of(change.events())))
                        .isPresent();
    }

    private void adopt(Replica replica, Delta change) {
        Row theirs = call.theirs().get(change.key());
        Shard shard = shardOf.apply(replica);
        try {
            if (theirs != null && replica.rollback().adopt(change, theirs)) {
                Delta repair = new Delta(change.key(), theirs.leaves(), theirs.context(), List.of());
                shard.observe(repair);
                var _ = replica.replicatedWrites().apply(repair, null);
            }
        } catch (DamagedRowException _) {
            // The repair of a damaged row takes it from the other replicas too.
        }
        shard.alsoChanged(replica);
    }

    @Override
    public void durable() {
        isGone.complete(true);
    }

    @Override
    public void failed(String reason) {
        isGone.complete(false);
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        isGone.complete(false);
    }
}
