package io.dotkv.replication.commit;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.Outcome;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds out what has become of a call without an answer. It asks the present home, and each next one, until one has the
 * receipt or has cancelled the call. Runs on the scheduler of the layer.
 */
public final class ReceiptSearch {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final CallTicket ticket;
    private final PartitionId partition;
    private final long deadlineNanos;
    private final Homes homes;
    private final RequestPorts port;
    private final CompletableFuture<CallReceipt> found = new CompletableFuture<>();
    private final Set<ReplicaClient> asked = ConcurrentHashMap.newKeySet();

    /** @param partition one that the call uses */
    public ReceiptSearch(CallTicket ticket, PartitionId partition, long deadlineNanos, Homes homes, RequestPorts port) {
        this.ticket = ticket;
        this.partition = partition;
        this.deadlineNanos = deadlineNanos;
        this.homes = homes;
        this.port = port;
    }

    /**
     * Completes on any thread. The fate is unknown at the deadline, and if the commands have moved to another region,
     * which has none of the receipts.
     */
    public CompletionStage<CallReceipt> start(Topology ofCall) {
        port.timers().run(() -> look(regionOfHome(ofCall)), 0);
        return found;
    }

    private String regionOfHome(Topology topology) {
        return topology.ranked(partition, Consistency.DEFAULT).getFirst().region();
    }

    private void look(String region) {
        Topology topology = Objects.requireNonNull(port.topology().get());
        if (found.isDone()
                || port.admission().isClosed()
                || port.clock().monotonicNanos() - deadlineNanos >= 0
                || (topology.hasRegions() && !regionOfHome(topology).equals(region))
                || !topology.hasEpochs(partition, Consistency.DEFAULT)) {
            found.complete(CallReceipt.unknown(ticket));
            return;
        }
        ReplicaClient home = homes.usable(topology, partition);
        if (home != null && asked.add(home)) {
            home.callHome(
                    new BatchCall.FindReceipt(
                            topology.placement(), partition, homes.epochOf(partition), ticket, deadlineNanos),
                    outcome -> {
                        if (outcome instanceof Outcome.Done<CallReceipt>(CallReceipt receipt)) {
                            found.complete(receipt);
                        } else {
                            homes.refresh(partition);
                            asked.remove(home);
                        }
                    });
        }
        port.timers().run(() -> look(region), LOOK_NANOS);
    }
}
