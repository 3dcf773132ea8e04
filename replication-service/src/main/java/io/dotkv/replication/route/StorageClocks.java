package io.dotkv.replication.route;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Finds out whether one storage has all events of others. */
public final class StorageClocks {

    private StorageClocks() {}

    /** The clocks of all partitions of a storage; empty if it does not tell them. */
    public static CompletionStage<Optional<List<PartitionClock>>> of(ReplicaClient replica) {
        return replica.storage()
                .call(new Requests.Clocks(Set.of()))
                .handle((outcome, _) ->
                        outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)
                                ? Optional.of(clocks)
                                : Optional.empty());
    }

    /** Whether a storage has the events of these clocks, in the partitions that it holds. */
    public static CompletionStage<Boolean> hasAll(ReplicaClient replica, List<PartitionClock> wanted) {
        return of(replica).thenApply(held -> held.isPresent() && hasAll(held.get(), wanted));
    }

    private static boolean hasAll(List<PartitionClock> held, List<PartitionClock> wanted) {
        Map<PartitionId, DotSet> clocks = new HashMap<>();
        held.forEach(each -> clocks.put(each.partition(), each.clock()));
        return wanted.stream()
                .allMatch(each ->
                        clocks.getOrDefault(each.partition(), each.clock()).containsAll(each.clock()));
    }
}
