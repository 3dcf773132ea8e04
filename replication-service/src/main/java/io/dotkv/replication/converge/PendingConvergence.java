package io.dotkv.replication.converge;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageDescription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The shell of one {@link ConvergenceRound}: asks the storages of all nodes, and when some cannot be reached, the
 * others how far those were behind.
 */
public final class PendingConvergence {
    /** So long a node that can be reached is waited for. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Topology topology;
    private final List<ReplicaClient> asked;
    private final List<ReplicaClient> unreachable;
    private final ConvergenceRound round;

    public PendingConvergence(Topology topology, ConvergenceGoal goal) {
        List<ReplicaClient> holders = topology.all().stream()
                .filter(replica -> topology.agreement().numberOf(replica.node()).isPresent())
                .filter(replica -> !topology.layout().heldBy(replica.node()).isEmpty())
                .toList();
        this.topology = topology;
        this.asked = holders.stream().filter(ReplicaClient::isReachable).toList();
        this.unreachable =
                holders.stream().filter(replica -> !asked.contains(replica)).toList();
        this.round = new ConvergenceRound(
                topology.layout(),
                holders.stream().map(ReplicaClient::node).sorted().toList(),
                goal);
    }

    public CompletionStage<ConvergenceReport> start(Scheduler scheduler) {
        CompletableFuture<Map<ReplicaClient, Outcome<List<PartitionClock>>>> clocks = new CompletableFuture<>();
        GatheredAnswers.askWithin(
                PATIENCE_NANOS,
                asked,
                scheduler,
                GatheredAnswers.calling(new Requests.Clocks(Set.of())),
                clocks::complete);
        CompletableFuture<Map<ReplicaClient, Outcome<StorageDescription>>> described = new CompletableFuture<>();
        GatheredAnswers.askWithin(
                PATIENCE_NANOS,
                unreachable.isEmpty() ? List.of() : asked,
                scheduler,
                GatheredAnswers.calling(new Requests.Describe()),
                described::complete);
        return clocks.thenCombine(described, (told, descriptions) -> {
            GatheredAnswers.done(told).forEach(round::told);
            GatheredAnswers.done(descriptions).values().forEach(this::described);
            return round.report();
        });
    }

    private void described(StorageDescription description) {
        for (PeerLag lag : description.peers()) {
            unreachable.stream()
                    .map(ReplicaClient::node)
                    .filter(node -> topology.agreement().numberOf(node).orElse(0) == lag.node())
                    .forEach(node -> round.rumoured(node, lag));
        }
    }
}
