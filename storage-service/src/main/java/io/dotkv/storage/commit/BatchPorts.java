package io.dotkv.storage.commit;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import java.util.Collection;
import java.util.Objects;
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
