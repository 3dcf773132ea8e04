package io.dotkv.storage.program;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The task that decides on a tentative program, at all shards. It undoes a void one, and empties its record in the same
 * batch. The events stay in the clock without an effect. If the task is refused or fails, the storage writes no more,
 * and its next process decides again.
 *
 * @param isVoid whether to undo the program. It is kept anyway if its rows are not as it has left them
 * @param onKept runs on the thread of the task instead of an undo
 */
record VoidTask(
        ProgramRecords.Stored record,
        boolean isVoid,
        Function<Key, Optional<Replica>> replicaOf,
        Function<Replica, Shard> shardOf,
        Runnable onKept,
        CompletableFuture<Boolean> isUndone)
        implements Task {
    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public @Nullable Replica stage() {
        if (!isVoid || !mayUndo()) {
            onKept.run();
            isUndone.complete(false);
            return null;
        }
        record.program().before().forEach((key, row) -> {
            Replica replica = replicaOf.apply(key).orElseThrow();
            replica.rollback().undo(key, row);
            shardOf.apply(replica).alsoChanged(replica);
        });
        Replica first = replicaOf.apply(record.program().id().key()).orElseThrow();
        shardOf.apply(first).alsoPut(record.key(), new byte[0]);
        return first;
    }

    private boolean mayUndo() {
        CommittedProgram program = record.program();
        ListMultimap<Key, Dot> events =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        program.writes().all().forEach(write -> collect(write.delta(), events));
        return program.before().sequencedEntrySet().stream()
                .allMatch(row -> replicaOf
                        .apply(row.getKey())
                        .filter(replica -> !replica.isAbandoned()
                                && replica.placement() <= program.placement()
                                && events.get(row.getKey()).stream().allMatch(replica::has)
                                && replica.rollback()
                                        .mayRestore(row.getKey(), row.getValue(), DotSet.of(events.get(row.getKey()))))
                        .isPresent());
    }

    private static void collect(Delta delta, ListMultimap<Key, Dot> events) {
        events.putAll(delta.key(), delta.events());
        delta.history().ifPresent(history -> collect(history, events));
        delta.parts().forEach(part -> collect(part, events));
    }

    @Override
    public void durable() {
        isUndone.complete(true);
    }

    @Override
    public void failed(String reason) {
        isUndone.complete(false);
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        isUndone.complete(false);
    }
}
