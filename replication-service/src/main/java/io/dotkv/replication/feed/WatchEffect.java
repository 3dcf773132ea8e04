package io.dotkv.replication.feed;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An effect of a {@link WatchCoordination} that the shell carries out. */
sealed interface WatchEffect {
    /** Join the consumer group or stay in it, starting from the state that was read last. */
    record Join(ConsumerGroups.Candidate who, Optional<ConsumerGroup> known) implements WatchEffect {}

    /** Read changes from the replica, and reserve the space for them. */
    record Fetch(ReplicaClient replica, Requests.Changes request) implements WatchEffect {}

    /** Wake the watch when it may read. */
    record AwaitTurn() implements WatchEffect {}

    /** Read the chosen state of these rows of strict keys. */
    record Settle(List<Key> rows) implements WatchEffect {}

    /** Give back the space of the last changes. */
    record Release() implements WatchEffect {}

    /** Have other replicas serve these partitions. */
    record Avoid(ReplicaClient replica, Set<PartitionId> partitions) implements WatchEffect {}

    /** Step again after a pause. */
    record StepIn(long delayNanos) implements WatchEffect {}

    /** Answer the consumer. */
    record Answer(Result<FeedBatch> result) implements WatchEffect {}
}
