package io.dotkv.replication.coordinate;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.link.FarWrite;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The part of one round of a {@link PendingSpread} that goes to other regions. It holds no admission. */
record FarSpread(PendingSpread round, WriteTargets targets, Requests.Apply apply, CompletionStage<?> ended)
        implements FarWrite {

    @Override
    public Topology topology() {
        return targets.topology();
    }

    @Override
    public PartitionId partition() {
        return targets.partition();
    }

    @Override
    public List<ReplicaClient> replicas() {
        return targets.replicas();
    }

    @Override
    public boolean isAwaited() {
        return round.waitsForFar();
    }

    @Override
    public void answered(int replica, Outcome<Confirmation> outcome) {
        round.appliedFar(replica, outcome);
    }
}
