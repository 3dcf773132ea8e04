package io.dotkv.replication.link;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Carries out one {@link CountCopies}, from the clocks of the replicas. Answers come on any thread. */
public final class PendingCount {

    private final CountCopies operation;
    private final CompletableFuture<Integer> result = new CompletableFuture<>();
    private final Map<PartitionId, Integer> copies = new TreeMap<>();
    private int unanswered;

    private PendingCount(CountCopies operation) {
        this.operation = operation;
        operation.events().keySet().forEach(partition -> copies.put(partition, 0));
    }

    public static CompletionStage<Integer> start(CountCopies operation, Topology topology, ReplicationPorts ports) {
        Map<ReplicaClient, Set<PartitionId>> asked = new LinkedHashMap<>();
        for (PartitionId partition : operation.events().keySet()) {
            topology.layout().readersOf(partition).stream()
                    .map(topology::replica)
                    .filter(ReplicaClient::isReachable)
                    .forEach(replica ->
                            asked.computeIfAbsent(replica, _ -> new TreeSet<>()).add(partition));
        }
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        PendingCount count = new PendingCount(operation);
        count.unanswered = asked.size();
        Scheduler.Cancellable alarm = ports.scheduler()
                .schedule(
                        () -> count.result.complete(count.least()),
                        Math.max(0, operation.deadlineNanos() - ports.clock().monotonicNanos()));
        asked.forEach((replica, partitions) ->
                ReplicaClient.onEnd(replica.storage().call(new Requests.Clocks(partitions)), outcome -> {
                    if (count.isOverAfter(outcome)) {
                        alarm.cancel();
                        count.result.complete(count.least());
                    }
                }));
        return count.result;
    }

    private synchronized boolean isOverAfter(Outcome<List<PartitionClock>> outcome) {
        if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
            for (PartitionClock clock : clocks) {
                DotSet events = operation.events().get(clock.partition());
                if (events != null && events.minus(clock.clock()).isEmpty()) {
                    copies.merge(clock.partition(), 1, Integer::sum);
                }
            }
        }
        unanswered--;
        return unanswered == 0 || least() >= operation.wanted();
    }

    private synchronized int least() {
        return Collections.min(copies.values());
    }
}
