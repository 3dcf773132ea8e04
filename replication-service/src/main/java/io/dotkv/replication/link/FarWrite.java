package io.dotkv.replication.link;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A write whose delta is to reach the replicas of other regions. Replicas are indexes of {@link #replicas}. */
public interface FarWrite {

    Topology topology();

    PartitionId partition();

    /** All replicas of the partition. */
    List<ReplicaClient> replicas();

    /** The call that each replica gets. */
    Requests.Apply apply();

    /** Whether the client has no answer yet, and its level needs confirmations from other regions. */
    boolean isAwaited();

    /** Completes when the write has reached its level, or has failed to. */
    CompletionStage<?> ended();

    /** A replica has finished with the delta. It is told at most once for each, on any thread. */
    void answered(int replica, Outcome<Confirmation> outcome);
}
