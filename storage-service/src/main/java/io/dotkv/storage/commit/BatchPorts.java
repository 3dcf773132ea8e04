package io.dotkv.storage.commit;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.Collection;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a storage with which its batches work.
 *
 * @param states gives the present state, which is null only before the first call
 */
public record BatchPorts(
        HeldBatches held,
        StagedPrograms programs,
        Quarantine quarantine,
        Supplier<@Nullable StorageState> states,
        Clock clock,
        Scheduler timer) {

    StorageState state() {
        return Objects.requireNonNull(states.get());
    }

    /**
     * Stages the net edit of each open key of a program, and tells its delta. Returns false if one cannot be staged.
     */
    boolean sealKeys(StagedProgram program, BiConsumer<Replica, Delta> onWrite) {
        try {
            program.replicas().forEach((replica, shard) -> {
                for (Key key : program.openKeysAt(replica).keys()) {
                    Delta delta = programs.sealKey(program, key, replica, shard);
                    if (delta != null) {
                        onWrite.accept(replica, delta);
                    }
                }
            });
            return true;
        } catch (NotServedException e) {
            e.damaged().ifPresent(quarantine::note);
            return false;
        } catch (DamagedDataException e) {
            return false;
        }
    }

    /** The highest fence among the replicas of some partitions. */
    long fenceOf(Collection<PartitionId> partitions) {
        StorageState state = state();
        long fence = 0;
        for (PartitionId partition : partitions) {
            Replica replica = state.replicaOf(partition);
            fence = Math.max(fence, replica == null ? 0 : replica.fence());
        }
        return fence;
    }
}
