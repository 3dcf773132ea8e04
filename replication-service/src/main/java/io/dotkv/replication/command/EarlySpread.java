package io.dotkv.replication.command;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.Copies;
import io.dotkv.replication.coordinate.PendingSpread;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.coordinate.SpreadRequest;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the delta of a single command while its own replica makes it durable, so that all disks sync at the same time.
 * The reply still waits for that replica, because it may depend on earlier changes in the same batch. Any thread.
 */
final class EarlySpread {

    private final NodeId origin;
    private final long placement;
    private final PendingSpread spread;
    private final CompletableFuture<Result<Copies>> ended = new CompletableFuture<>();

    EarlySpread(NodeId origin, SpreadRequest request, Topology topology, RunningCoordination<?> owner) {
        this.origin = origin;
        this.placement = topology.placement();
        this.spread = new PendingSpread(request, topology, owner, ended::complete);
    }

    void start() {
        spread.startStaged(origin);
    }

    void originAnswered(Outcome<List<Execution>> outcome) {
        spread.originAnswered(
                origin,
                outcome.map(done -> new Confirmation(placement, done.getFirst().fence())));
    }

    void whenEnded(Consumer<Result<Copies>> listener) {
        var _ = ended.thenAccept(listener);
    }
}
