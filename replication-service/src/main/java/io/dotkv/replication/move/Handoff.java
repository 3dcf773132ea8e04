package io.dotkv.replication.move;

import static java.util.Objects.requireNonNull;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.converge.Pull;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Storage;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hands over the partitions that the own storage holds no longer: the shell of {@link HandoffProgress}. The members
 * that hold them now pull from it what they miss. That is nothing, except for writes below {@code QUORUM} that the node
 * accepted while it was isolated. After that the data can be deleted.
 *
 * <p>On the scheduler of the layer only.
 */
public final class Handoff {
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final Storage own;
    private final ReplicationPorts surroundings;
    private final Consumer<List<ReleasedPartition>> onDone;
    private final Map<NodeId, Pull> running = new HashMap<>();
    private final HandoffProgress progress = new HandoffProgress();
    private @Nullable Topology topology;
    private long nextNanos;

    /**
     * @param onDone is told of partitions that were handed over; of none after a failure: the storage is then asked
     *     what it still has, since it deletes partitions with events of retired actors by itself
     */
    public Handoff(Storage own, ReplicationPorts surroundings, Consumer<List<ReleasedPartition>> onDone) {
        this.own = own;
        this.surroundings = surroundings;
        this.onDone = onDone;
    }

    /** The cluster is this now. */
    public void topology(Topology newer) {
        topology = newer;
    }

    /** The own storage keeps the data of these partitions until they are handed over. */
    public void released(List<ReleasedPartition> partitions) {
        progress.released(partitions);
    }

    /** Whether there is nothing to hand over. */
    public boolean isDone() {
        return progress.isAll();
    }

    /** Begins what is due. Called several times a second. */
    public void tick() {
        Topology current = topology;
        long nowNanos = surroundings.clock().monotonicNanos();
        if (progress.isAll() || current == null || nowNanos - nextNanos < 0) {
            return;
        }
        nextNanos = nowNanos + PAUSE_NANOS;
        // Also without a further pull: the members that hold a partition change.
        tell(current);
        for (ReplicaClient replica : current.all()) {
            if (!replica.isOwn() && replica.isReachable() && !running.containsKey(replica.node())) {
                begin(current, replica);
            }
        }
    }

    private void begin(Topology current, ReplicaClient replica) {
        NodeId node = replica.node();
        List<ReleasedPartition> missing = progress.missingAt(node, current.layout());
        if (missing.isEmpty() || current.agreement().numberOf(node).isEmpty()) {
            return;
        }
        // The other storage pulls from the own one, by the hand of this node.
        Pull pull = new Pull(
                        replica.storage(),
                        own,
                        message -> CompletableFuture.completedStage(null),
                        ended -> surroundings.scheduler().execute(() -> ended(node, missing, ended)))
                .withAllWriteIds(idsOf(missing.stream().filter(progress::isInterrupted)));
        running.put(node, pull);
        pull.start(current.placement(), current.agreement().numberOf(node).getAsInt(), idsOf(missing.stream()), 0);
    }

    private static Set<PartitionId> idsOf(Stream<ReleasedPartition> partitions) {
        return partitions.map(ReleasedPartition::partition).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private void ended(NodeId node, List<ReleasedPartition> partitions, Pull.Ended ended) {
        Set<PartitionId> unfinished = requireNonNull(running.remove(node)).unfinished();
        partitions.stream()
                .filter(released -> unfinished.contains(released.partition()))
                .forEach(progress::interrupted);
        Topology current = topology;
        if (!ended.trouble().isEmpty()) {
            onDone.accept(List.of());
        } else if (current != null) {
            progress.pulled(node, partitions);
            tell(current);
        }
    }

    private void tell(Topology current) {
        List<ReleasedPartition> done = progress.take(current.layout());
        if (!done.isEmpty()) {
            onDone.accept(done);
        }
    }
}
