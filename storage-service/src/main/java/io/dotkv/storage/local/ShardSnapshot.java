package io.dotkv.storage.local;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot between two batches of a shard, and what readers could see of its replicas at that moment: rows and clocks
 * that belong together.
 */
record ShardSnapshot(Engine.Snapshot snapshot, Map<Replica, ReplicaView> readings) {
    /** Taken by the shard that writes these replicas. Close the snapshot. */
    static ShardSnapshot of(Engine engine, List<Replica> replicas) {
        Map<Replica, ReplicaView> readings = LinkedHashMap.newLinkedHashMap(replicas.size());
        replicas.forEach(replica -> readings.put(replica, replica.reading()));
        return new ShardSnapshot(engine.snapshot(), readings);
    }

    /** A partition whose data may have been deleted before its snapshot, if there is one: it has moved meanwhile. */
    static Optional<PartitionId> gone(List<ShardSnapshot> snapshots) {
        return snapshots.stream()
                .flatMap(each -> each.readings().keySet().stream())
                .filter(Replica::knowsNothing)
                .map(Replica::partition)
                .findFirst();
    }
}
