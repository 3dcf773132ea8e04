package io.dotkv.replication.backup;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The clocks that some storages have told. */
final class ReplicaClocks {
    private final Map<Place, PartitionClock> told = new ConcurrentHashMap<>();

    private record Place(NodeId node, PartitionId partition) {}

    /**
     * Asks those of the storages that can be reached.
     *
     * @param partitions empty for all
     */
    static CompletionStage<ReplicaClocks> ask(Collection<ReplicaClient> storages, Set<PartitionId> partitions) {
        ReplicaClocks clocks = new ReplicaClocks();
        CompletionStage<ReplicaClocks> all = CompletableFuture.completedFuture(clocks);
        for (ReplicaClient each : storages) {
            if (each.isReachable()) {
                all = all.thenCombine(each.storage().call(new Requests.Clocks(partitions)), (_, outcome) -> {
                    if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> answer)) {
                        answer.forEach(clock -> clocks.told.put(new Place(each.node(), clock.partition()), clock));
                    }
                    return clocks;
                });
            }
        }
        return all;
    }

    @Nullable
    PartitionClock of(ReplicaClient storage, PartitionId partition) {
        return told.get(new Place(storage.node(), partition));
    }
}
