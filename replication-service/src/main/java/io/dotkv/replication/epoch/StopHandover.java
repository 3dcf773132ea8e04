package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Has other replicas take over the partitions whose home is a storage that is about to stop. Any thread. */
public final class StopHandover {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Homes homes;
    private final Topology topology;
    private final ReplicationPorts ports;
    private final long deadlineNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private StopHandover(Homes homes, Topology topology, ReplicationPorts ports) {
        this.homes = homes;
        this.topology = topology;
        this.ports = ports;
        this.deadlineNanos = ports.clock().monotonicNanos() + LONGEST_NANOS;
    }

    /** The stage completes when the own storage gets no more commands, or when nobody has taken them in time. */
    public static CompletionStage<Void> start(Homes homes, Topology topology, ReplicationPorts ports) {
        StopHandover handover = new StopHandover(homes, topology, ports);
        handover.look(false);
        return handover.ended;
    }

    private void look(boolean wasHome) {
        ReplicaClient own = topology.all().getFirst();
        if (!own.isOwn() || !own.storage().isInProcess() || ports.clock().monotonicNanos() - deadlineNanos >= 0) {
            ended.complete(null);
            return;
        }
        ReplicaClient.onEnd(
                own.storage().call(new HomeCall.PrepareStop(topology.placement(), deadlineNanos)), outcome -> {
                    List<PartitionId> left = outcome
                                    instanceof Outcome.Done<List<PartitionId>>(List<PartitionId> partitions)
                            ? partitions.stream().filter(this::goesOnWithoutOwn).toList()
                            : List.of();
                    left.forEach(homes::refresh);
                    if (!left.isEmpty()) {
                        ports.scheduler().schedule(() -> look(true), LOOK_NANOS);
                    } else if (wasHome) {
                        // Coordinators send commands here until their leases end. They need a refusal, not a broken
                        // stream.
                        ports.scheduler().schedule(() -> ended.complete(null), EpochRequest.LEASE_NANOS);
                    } else {
                        ended.complete(null);
                    }
                });
    }

    private boolean goesOnWithoutOwn(PartitionId partition) {
        List<ReplicaClient> readers = topology.ranked(partition, Consistency.DEFAULT);
        return 2
                        * readers.stream()
                                .filter(each -> !each.isOwn() && each.responds())
                                .count()
                > readers.size();
    }
}
